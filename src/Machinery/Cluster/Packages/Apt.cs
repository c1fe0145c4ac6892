using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Packages;

/// <summary>Installs packages for their programs only: it removes no other package, and neither starts nor enables a service.</summary>
internal static class Apt
{
    /// <summary>Exists while packages are being installed. It is outside the state folder, which is created later.</summary>
    private const string Record = "/var/lib/apt/mk-unfinished";

    /// <summary>A power cut can leave lists empty, and apt would take them for up to date.</summary>
    private static readonly string Update = ShellScripts.Inline("apt-update.sh");

    /// <summary>Whether an installation has yet to be finished. Its programs may exist without working.</summary>
    public static bool WasInterrupted => File.Exists(Record);

    public static bool IsPresent => Programs.Find("apt-get") is not null;

    /// <summary>A tool that the distribution does not have is left out, as kubectl is in Ubuntu.</summary>
    /// <exception cref="ClusterException">A required package could not be installed.</exception>
    public static async Task InstallAsync(IReadOnlyList<NeededProgram> missing, Progress progress, CancellationToken cancellationToken)
    {
        string[] required = [.. missing.Where(p => p.IsRequired).Select(p => p.Package).Distinct()];
        // One broken source makes this fail, but the others may have the packages.
        var update = required.Length == 0 ? null : await RunAsync("sh", ["-c", Update], cancellationToken).ConfigureAwait(false);
        List<string> packages = [.. required];
        foreach (var tool in missing.Where(p => !p.IsRequired))
        {
            var known = await RunAsync("apt-cache", ["show", tool.Package], cancellationToken).ConfigureAwait(false);
            if (known.Output.Length > 0) packages.Add(tool.Package);
        }

        if (packages.Count == 0 && !WasInterrupted) return;
        if (WasInterrupted) progress.Line("…", "packages", "finishing an interrupted installation");
        if (packages.Count > 0) progress.Line("…", "packages", "installing " + string.Join(' ', packages));
        var result = await progress.StepAsync("packages",
            () => RunAsync("sh", ["-c", ReadScript(), "apt", Record, .. packages], cancellationToken),
            r => r.ExitCode != 0 ? null : packages.Count > 0 ? $"{packages.Count} installed" : "finished").ConfigureAwait(false);
        if (result.ExitCode == 0) return;
        var said = $"{update?.Error}{result.Error}".Trim().ReplaceLineEndings("\n    ");
        var fix = WasInterrupted ? "dpkg --configure -a; apt-get install --fix-broken" : $"apt-get install {string.Join(' ', packages)}";
        MachineProblem.Report([new(required.Length > 0, "packages could not be installed", said, fix)], progress);
    }

    internal static string ReadScript() => ShellScripts.Read("apt-install.sh");

    private static Task<ToolResult> RunAsync(string program, string[] arguments, CancellationToken cancellationToken) =>
        Tool.RunAsync(program, arguments, cancellationToken: cancellationToken);
}
