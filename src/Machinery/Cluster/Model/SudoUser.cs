using System.Globalization;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Model;

/// <summary>The user who has run this program through sudo.</summary>
public sealed record SudoUser(string Name, uint Id, uint Group, string Home)
{
    /// <summary>The user of this program, whoever that is. Only the name and the home folder are known.</summary>
    public static SudoUser Self => new(Environment.UserName, uint.MaxValue, uint.MaxValue,
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify));

    /// <summary>Null if root has logged in, or if this program does not run as root.</summary>
    public static async Task<SudoUser?> FindAsync(CancellationToken cancellationToken)
    {
        var id = Environment.GetEnvironmentVariable("SUDO_UID") ?? Environment.GetEnvironmentVariable("DOAS_USER");
        if (!Environment.IsPrivilegedProcess || id is null or "" or "0" or "root") return null;
        var entry = await Tool.RunAsync("getent", ["passwd", "--", id], cancellationToken: cancellationToken).ConfigureAwait(false);
        return entry.Output.Split(':') is [var name, _, var user, var group, _, var home, _]
            ? new SudoUser(name, uint.Parse(user, CultureInfo.InvariantCulture), uint.Parse(group, CultureInfo.InvariantCulture), home)
            : null;
    }

    /// <summary>Gives the user the files that kubectl, etcdctl, <c>mk status</c>, <c>mk logs</c> and <c>mk console</c> read. They keep that
    /// owner when they are replaced. The administrator of a cluster can become root on its nodes, so this grants nothing more.</summary>
    public async Task ShareAsync(ClusterPaths paths, CancellationToken cancellationToken)
    {
        string[] files =
        [
            paths.SpecFile, paths.Conf, paths.Run, paths.Logs, paths.Pki, paths.PkiFile("etcd/healthcheck-client.key"), paths.ConsoleToken,
            paths.EtcdctlEnvironment, paths.Traces, .. Directory.GetFiles(paths.Conf, "*.conf"),
        ];
        (await Tool.RunAsync("chown", ["--no-dereference", $"{Id}", "--", .. files.Where(Path.Exists)],
            cancellationToken: cancellationToken)
            .ConfigureAwait(false)).Require();
    }

    /// <summary>Runs a shell script as the user, who may have a home folder that root cannot write to.</summary>
    internal Task<ToolResult> RunAsync(string script, string argument, string? input, CancellationToken cancellationToken) =>
        Id == uint.MaxValue ? Tool.RunAsync("sh", ["-ec", script, "sh", argument], input, cancellationToken: cancellationToken)
        : Tool.RunAsync("setpriv", [$"--reuid={Id}", $"--regid={Group}", "--init-groups", "sh", "-ec", script, "sh", argument], input,
            cancellationToken: cancellationToken);
}
