namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>With systemd, a process stays in the cgroup of the login or terminal that has started it, and is killed with that.</summary>
internal static class LoginScope
{
    private static readonly string Script = ShellScripts.Inline("in-cgroup.sh");

    /// <summary>The words that run the command after them in a cgroup of the cluster; none without systemd.</summary>
    /// <param name="exists">Whether there is a file or a folder.</param>
    public static string[] Leave(Func<string, bool> exists)
    {
        if (!exists("/run/systemd/system")) return [];
        // The trees in which systemd tracks processes, with cgroup v2, with both versions, and with v1.
        string[] trees = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified", "/sys/fs/cgroup/systemd"];
        return [.. trees.Where(tree => exists($"{tree}/cgroup.procs"))
            .SelectMany(tree => (string[])["sh", "-c", Script, $"{tree}/mk/processes"])];
    }
}
