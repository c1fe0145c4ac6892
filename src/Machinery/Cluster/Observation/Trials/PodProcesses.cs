using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Observation.Trials;

/// <summary>Finds the processes of this machine's pods by their cgroups, so it works while the kubelet and the runtime do not.</summary>
internal static partial class PodProcesses
{
    /// <summary>By the UID of the pod. The first process of each pod is its oldest, which holds the pod's namespaces.</summary>
    public static ILookup<string, ProcessStat> Read() => (
        from pid in ProcFolder.AllPids()
        let uid = UidIn(ProcFolder.ReadFile(pid, "cgroup") ?? "")
        where uid is not null
        let process = ProcessStat.Read(pid)
        where process is { IsAlive: true }
        orderby process.StartTicks
        select (uid, process)).ToLookup(each => each.uid, each => each.process);

    /// <summary>In the name of a systemd slice, the UID has underscores.</summary>
    internal static string? UidIn(string cgroups) =>
        PodCgroup().Match(cgroups) is { Success: true } found ? found.Groups[1].Value.Replace('_', '-') : null;

    [GeneratedRegex("pod([0-9a-f_-]{36})")]
    private static partial Regex PodCgroup();
}
