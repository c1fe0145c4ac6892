using System.Runtime.Versioning;
using System.Text;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Portability;

namespace MiniKube.Testing.Host.Envtest;

/// <summary>A folder for <c>KUBEBUILDER_ASSETS</c>: scripts with the names of the original programs, which start ours.</summary>
/// <param name="folder">An absolute path.</param>
/// <param name="host">The command that starts this program. Its last word is a file.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class AssetsFolder(string folder, IReadOnlyList<string> host)
{
    /// <summary>Only files that start with this are replaced.</summary>
    private const string Header = "#!/bin/sh\n# Written by mk envtest, which replaces this file when it runs again.\n";

    /// <summary>Tells <see cref="Ancestry"/> the parent, which may end before the server has started. The name is empty on macOS.</summary>
    private const string NotingParent = $$"""
        export {{SuiteWatch.ParentVariable}}="$PPID:$({ tr '\0' '\n' </proc/$PPID/cmdline | head -n 1; } 2>/dev/null)"

        """;

    private const UnixFileMode Executable = (UnixFileMode)0b111_111_111;

    private static readonly string[] Servers = ["etcd", "kube-apiserver"];

    /// <summary>The .NET that runs this process. A suite may start the scripts in an environment in which it would not be found.</summary>
    private static string DotnetSetting => ProgramForm.Current.DotnetRoot is { } root ? $"DOTNET_ROOT={Installation.Quote(root)} " : "";

    /// <param name="searchPath">The value of <c>PATH</c>, on which kubectl is looked for.</param>
    /// <returns>What the user should know about <c>kubectl</c>; null if it is the real one.</returns>
    /// <exception cref="IOException">The folder has another etcd or kube-apiserver. Nothing is written then.</exception>
    public string? Write(string searchPath)
    {
        if (Servers.Select(FileOf).FirstOrDefault(IsForeign) is { } foreign)
            throw new IOException($"{foreign} was not written by mk envtest; remove it, or choose another folder");
        for (var part = folder; part is not null; part = Path.GetDirectoryName(part))
        {
            if (File.Exists(part)) throw new IOException($"cannot create {folder}: {part} is not a directory");
        }

        Directory.CreateDirectory(folder);
        foreach (var name in Servers) WriteScript(name, NotingParent + Starting(host[^1], [.. host, name]));
        return IsForeign(FileOf("kubectl")) ? null : WriteKubectl(searchPath);
    }

    private string? WriteKubectl(string searchPath)
    {
        if (searchPath.Split(':').Where(Path.IsPathRooted).Select(f => Path.Combine(f, "kubectl")).FirstOrDefault(IsKubectl) is { } real)
        {
            WriteScript("kubectl", $"exec {Installation.Quote(real)} \"$@\"\n");
            return null;
        }

        var mk = Path.Combine(Path.GetDirectoryName(host[^1])!, "mk");
        var hasMk = File.Exists(mk);
        WriteScript("kubectl", hasMk ? Starting(mk, [mk]) : Failing("kubectl was not found; install it, and run mk envtest again") + "\n");
        return $"kubectl is not on the PATH, so the kubectl in the folder {(hasMk ? "runs mk, which has its common commands" : "fails")}. "
            + "Most suites never call it.";
    }

    /// <summary>A link to mk does not count, nor does the script of another folder.</summary>
    private static bool IsKubectl(string file) => File.Exists(file)
        && (File.ResolveLinkTarget(file, returnFinalTarget: true) ?? new FileInfo(file)) is { Exists: true, Name: not "mk" } target
        && target.UnixFileMode.HasFlag(UnixFileMode.UserExecute) && !HasHeader(file);

    private string FileOf(string name) => Path.Combine(folder, name);

    private static bool IsForeign(string file) =>
        new FileInfo(file).LinkTarget is not null || Directory.Exists(file) || (File.Exists(file) && !HasHeader(file));

    private static bool HasHeader(string file)
    {
        if (new FileInfo(file) is { LinkTarget: null, Length: 0 }) return false; // also a pipe, which would block
        using var stream = File.OpenRead(file);
        var start = new byte[Header.Length];
        stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        return Encoding.ASCII.GetString(start) == Header;
    }

    /// <summary>An upgrade moves the programs. Diagnostics are off, because their sockets would remain after a kill.</summary>
    private static string Starting(string program, IEnumerable<string> command) => $$"""
        [ -e {{Installation.Quote(program)}} ] || { {{Failing($"{program} no longer exists; run mk envtest again")}}; }
        export {{DotnetSetting}}DOTNET_EnableDiagnostics="${DOTNET_EnableDiagnostics:-0}"
        exec {{string.Join(' ', command.Select(Installation.Quote))}} "$@"

        """;

    private static string Failing(string message) => $"printf 'error: %s\\n' {Installation.Quote(message)} >&2; exit 127";

    /// <summary>Replaces the file in one step, because suites may be running.</summary>
    private void WriteScript(string name, string body)
    {
        var temporary = FileOf($".{name}.{Guid.NewGuid():N}");
        try
        {
            var creation = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write }.WithMode(Executable);
            using (var file = new FileStream(temporary, creation)) file.Write(Encoding.UTF8.GetBytes(Header + body));
            File.Move(temporary, FileOf(name), overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
    }
}
