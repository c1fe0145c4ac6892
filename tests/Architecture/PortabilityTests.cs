using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace MiniKube.Architecture.Tests;

/// <summary>The test host runs on macOS and Windows too. In the projects that it loads, a call that only some systems have needs a
/// fallback; see src/Machinery/Portability.</summary>
public sealed partial class PortabilityTests
{
    /// <summary>The files that make such calls, and what happens on other systems.</summary>
    private static readonly Dictionary<string, string> WithFallback = new()
    {
        ["AuditFile.cs"] = "appends safely only for one server",
        ["ConnectionLimit.cs"] = "applies the lowest limit",
        ["DirectFile.cs"] = "writes through the cache",
        ["DurableFiles.cs"] = "syncs files through .NET",
        ["FileLock.cs"] = "opens the file without sharing it",
        ["FileModes.cs"] = "sets no mode",
        ["MemoryTrim.cs"] = "trims only the managed heap",
        ["OpenSslHandshakes.cs"] = "changes no setting",
        ["PeerStream.cs"] = "sends on the thread of the link",
        ["PemFiles.cs"] = "does not keep the owner of a file",
        ["ProcessCalls.cs"] = "asks ps on macOS, and is not used on Windows",
        ["ProcessMetrics.cs"] = "leaves out three metrics",
        ["RegularFiles.cs"] = "opens the file through .NET",
        ["SandboxCalls.cs"] = "is not used, because the library then runs programs without namespaces",
        ["TlsSettings.cs"] = "refuses cipher suites, and TLS 1.3 as the minimum",
        ["WakeSignal.cs"] = "waits on a monitor",
        ["WindowsTimeZones.cs"] = "is not needed",
    };

    /// <summary>The types of Hosting that only nodes and <c>mk</c> use. Using one of them counts as such a call.</summary>
    private static readonly string[] OnlyOnLinux =
        ["FolderCalls", "FolderRemoval", "IptablesPrograms", "MountTable", "Programs", "StateFiles"];

    /// <summary>The project <c>Cluster</c> runs clusters on Linux. The host takes only these parts of it.</summary>
    private static readonly string[] UsedOfCluster =
    [
        "Layout/", "Manifests/", "Pki/", "Planning/", "Simulated/Loopback", "ClusterPaths.cs", "Processes/DotnetSettings",
        "Kinds/Local/LocalPlan", "Kinds/Simulated/SimulatedPlan",
    ];

    /// <summary>Of the kubelet, the host takes only the protocols of logs and commands.</summary>
    private static readonly string[] UsedOfKubelet =
    [
        "Server/Channel", "Server/IClientChannels", "Server/LogOptions", "Server/RequestException", "Server/SessionRequest", "Server/Spdy",
    ];

    /// <summary>The files whose calls the host does not reach when it serves the library, and what the calls are for.</summary>
    private static readonly Dictionary<string, string> NotReached = new()
    {
        ["DrillProcess.cs"] = "scheduled backups, which the host switches off",
        ["NodeCniPrograms.cs"] = "real nodes, which the host does not have",
        ["PacketTap.cs"] = "the network of a sandbox, which the library uses only on Linux",
        ["SandboxCommand.cs"] = "namespaces, which the library uses only on Linux",
        ["UploadProcess.cs"] = "scheduled backups, which the host switches off",
    };

    [Fact]
    public void Only_the_named_files_make_calls_that_some_systems_lack() => Assert.Equal(
        WithFallback.Keys.Concat(NotReached.Keys).Order(StringComparer.Ordinal),
        Sources().Where(source => MakesSystemCall(source.Code)).Select(source => source.Name).Order(StringComparer.Ordinal));

    [Fact]
    public void Each_file_with_a_fallback_asks_for_the_platform() => Assert.Empty(Sources()
        .Where(source => WithFallback.ContainsKey(source.Name) && !PlatformCheck().IsMatch(source.Code)).Select(source => source.Name));

    /// <summary>Windows cannot make a handshake with a key that was read from a PEM file.</summary>
    [Fact]
    public void Certificates_are_presented_through_HandshakeKeys() => Assert.Empty(Sources()
        .Where(source => Presenting().IsMatch(source.Code) && !source.Code.Contains("HandshakeKeys.For(", StringComparison.Ordinal))
        .Select(source => source.Name));

    private static bool MakesSystemCall(string code) =>
        SystemCall().IsMatch(code) || OnlyOnLinux.Any(type => code.Contains($" {type}.", StringComparison.Ordinal));

    /// <summary>The code that the host can reach, without its comments.</summary>
    private static IEnumerable<(string Name, string Code)> Sources() =>
        WithReferences(Path.Combine(Repository.Root, "src/Testing/Host/Host.csproj")).Distinct()
            .SelectMany(project => Directory.EnumerateFiles(Path.GetDirectoryName(project)!, "*.cs", SearchOption.AllDirectories))
            .Where(file => !OnlyOnLinux.Contains(Path.GetFileNameWithoutExtension(file)) && IsUsed(Repository.Relative(file)))
            .Select(file => (Path.GetFileName(file), Comment().Replace(File.ReadAllText(file), "")));

    private static bool IsUsed(string file) => IsUsed(file, "src/Machinery/Cluster/", UsedOfCluster)
        && IsUsed(file, "src/Node/Kubelet/", UsedOfKubelet) && IsUsed(file, "src/Testing/Library/", ["Protocol/"]);

    private static bool IsUsed(string file, string project, string[] parts) =>
        file.Split(project) is not [_, var inProject] || parts.Any(used => inProject.StartsWith(used, StringComparison.Ordinal));

    private static IEnumerable<string> WithReferences(string project) => XDocument.Load(project).Descendants("ProjectReference")
        .SelectMany(reference => WithReferences(Path.GetFullPath(reference.Attribute("Include")!.Value, Path.GetDirectoryName(project)!)))
        .Append(project);

    [GeneratedRegex(@"\[(Library|Dll)Import\(|""/(proc|sys)/|RawSocketOption|UnixCreateMode|[GS]etUnixFileMode|CipherSuitesPolicy"
        + @"|CreateDirectory\(\w+, |\b(RSA|ECDsa)OpenSsl\b|PosixSignal\.SIG(?!TERM|INT|QUIT)")]
    private static partial Regex SystemCall();

    [GeneratedRegex(@"Platform\.UsesLinuxCalls|OperatingSystem\.Is|SupportedOSPlatform")]
    private static partial Regex PlatformCheck();

    [GeneratedRegex(@"SslStreamCertificateContext\.Create|LocalCertificateSelectionCallback =|\b(ClientCertificates|ServerCertificate) = ")]
    private static partial Regex Presenting();

    [GeneratedRegex(@"(^| )//.*", RegexOptions.Multiline)]
    private static partial Regex Comment();
}
