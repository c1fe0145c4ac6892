using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>The conventions for C# that the build does not check.</summary>
public sealed partial class DialectTests
{
    [Fact]
    public void Public_methods_call_their_token_cancellationToken() =>
        Assert.Empty(Repository.SourceFiles().Where(f => OtherTokenName().IsMatch(File.ReadAllText(f))).Select(Repository.Relative));

    /// <summary>They have no synchronization context. <c>ConfigureAwaitOptions.SuppressThrowing</c> is allowed.</summary>
    [Fact]
    public void Executables_do_not_use_ConfigureAwait_false() => Assert.Empty(Repository.SourceFiles()
        .Where(f => File.ReadAllText(f).Contains("ConfigureAwait(false)", StringComparison.Ordinal))
        .Where(f => !Repository.Relative(f).StartsWith("src/Machinery/", StringComparison.Ordinal) && !IsOfPackage(f))
        .Select(Repository.Relative));

    [Fact]
    public void The_namespace_header_of_containerd_is_written_once() =>
        Assert.Single(Repository.SourceFiles(), f => File.ReadAllText(f).Contains("\"containerd-namespace\"", StringComparison.Ordinal));

    /// <summary>Otherwise a server that resets a new connection causes a bare <c>SocketException</c>, which callers do not expect. The API
    /// client, the gRPC client and the package for tests cannot use Hosting, and convert that exception themselves.
    /// CRI-O is reached through a Unix socket.</summary>
    [Fact]
    public void HTTP_clients_do_not_use_the_default_way_to_connect() => Assert.Empty(Repository.SourceFiles()
        .Where(f => Path.GetFileName(f) is not ("KubeTransport.cs" or "GrpcChannels.cs" or "ApiConnection.cs" or "Crio.cs"))
        .Where(f => File.ReadAllText(f) is var text && NewHttpHandler().Count(text) > SafeConnect().Count(text))
        .Select(Repository.Relative));

    [GeneratedRegex(@"new (SocketsHttpHandler|HttpClientHandler|HttpClient\s*(\{|\(\)))")]
    private static partial Regex NewHttpHandler();

    [GeneratedRegex(@"HttpConnections\.ConnectAsync|\.WithLimitedHandshakes\(")]
    private static partial Regex SafeConnect();

    /// <summary>.NET would look for them in the current folder first. The package for tests cannot use Hosting.</summary>
    [Fact]
    public void Programs_are_started_in_one_place() => Assert.Equal(["src/Machinery/Hosting/Files/Programs.cs"], Repository.SourceFiles()
        .Where(f => !IsOfPackage(f) && ProcessStart().IsMatch(File.ReadAllText(f))).Select(Repository.Relative));

    /// <summary>.NET ignores the errors of fsync.</summary>
    [Fact]
    public void Files_are_synced_through_DurableFiles() => Assert.Equal(["src/Machinery/Hosting/Files/DurableFiles.cs"],
        Repository.SourceFiles().Where(f => FlushToDisk().IsMatch(File.ReadAllText(f))).Select(Repository.Relative));

    /// <summary>.NET's own locking is disabled, so <c>FileShare.None</c> locks nothing, except on Windows.</summary>
    [Fact]
    public void Files_are_locked_through_FileLock() => Assert.Equal(["src/Machinery/Hosting/Files/FileLock.cs"], Repository.SourceFiles()
        .Where(f => File.ReadAllText(f).Contains("FileShare.None", StringComparison.Ordinal)).Select(Repository.Relative));

    private static bool IsOfPackage(string file) => Repository.Relative(file).StartsWith("src/Testing/Library/", StringComparison.Ordinal);

    [GeneratedRegex(@"[Ff]lushToDisk|\.Flush\(true\)")]
    private static partial Regex FlushToDisk();

    [GeneratedRegex(@"\b[Pp]rocess\.(Start\(|RunAndCapture)|\bStartInfo\b")]
    private static partial Regex ProcessStart();

    [GeneratedRegex(@"^ *public (?:(?!=>)[^;{])*\bCancellationToken (?!cancellationToken\b)[a-z]", RegexOptions.Multiline)]
    private static partial Regex OtherTokenName();
}
