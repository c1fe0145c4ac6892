using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Packages;

/// <summary>Installs packages for their programs only: it removes no other package, and neither starts nor enables a service.</summary>
internal static class Apt
{
    /// <summary>
    /// Debian's packages start their services unless systemd is offline and the run level has none. They enable them with links, which are
    /// removed again even if apt fails. Other links stay: another program may install something while apt waits for its lock.
    /// </summary>
    private const string Install = """
        export DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1 RUNLEVEL=1 NEEDRESTART_SUSPEND=1
        enabled() { find /etc/systemd/system /etc/rc[2-5].d -type l \( -path '*.wants/*' -o -name 'S[0-9][0-9]*' \) 2>/dev/null; }
        disable() {
          units=$(dpkg-query --listfiles $packages 2>/dev/null | sed -nE 's,^(.*/systemd/system|/etc/init.d)/,,p')
          enabled | grep -vxF "$before" | while read -r link; do
            echo "$units" | grep -qxF "$(basename "$(readlink "$link")")" || continue
            case $link in /etc/rc*) mv "$link" "${link%/*}/K${link##*/S}" ;; *) rm "$link" ;; esac
          done
        }
        packages=$(apt-get install --simulate --no-install-recommends "$@" 2>/dev/null | sed -n 's/^Inst \([^ ]*\) (.*/\1/p')
        before=$(enabled)
        trap disable EXIT
        trap 'exit 1' INT TERM HUP
        apt-get install -y -qq --no-install-recommends --no-remove -o DPkg::Lock::Timeout=120 "$@"
        """;

    public static bool IsPresent => Programs.Find("apt-get") is not null;

    /// <summary>A tool that the distribution does not have is left out, as kubectl is in Ubuntu.</summary>
    /// <exception cref="ClusterException">A required package could not be installed.</exception>
    public static async Task InstallAsync(IReadOnlyList<NeededProgram> missing, Progress progress, CancellationToken cancellationToken)
    {
        string[] required = [.. missing.Where(p => p.IsRequired).Select(p => p.Package).Distinct()];
        // One broken source makes this fail, but the others may have the packages.
        var update = required.Length == 0 ? null : await RunAsync("apt-get", ["update", "-qq"], cancellationToken).ConfigureAwait(false);
        List<string> packages = [.. required];
        foreach (var tool in missing.Where(p => !p.IsRequired))
        {
            var known = await RunAsync("apt-cache", ["show", tool.Package], cancellationToken).ConfigureAwait(false);
            if (known.Output.Length > 0) packages.Add(tool.Package);
        }

        if (packages.Count == 0) return;
        progress.Line("…", "packages", "installing " + string.Join(' ', packages));
        var result = await progress.StepAsync("packages", () => RunAsync("sh", ["-c", Install, "apt", .. packages], cancellationToken),
            r => r.ExitCode == 0 ? $"{packages.Count} installed" : null).ConfigureAwait(false);
        if (result.ExitCode == 0) return;
        var said = $"{update?.Error}{result.Error}".Trim().ReplaceLineEndings("\n    ");
        MachineProblem.Report(
            [new(required.Length > 0, "packages could not be installed", said, $"apt-get install {string.Join(' ', packages)}")],
            progress);
    }

    private static Task<ToolResult> RunAsync(string program, string[] arguments, CancellationToken cancellationToken) =>
        Tool.RunAsync(program, arguments, cancellationToken: cancellationToken);
}
