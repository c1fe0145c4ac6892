using System.Globalization;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Puts the kubelet and containerd of a node in one cgroup next to its pods. Regardless of thread count, together they
/// have the weight of a pod that requests one CPU. Busy pods cannot take that share.</summary>
public static class NodeCgroup
{
    /// <summary>The weight of one CPU in cgroup v2. In v1, the default weight is already one CPU.</summary>
    private const string OneCpu = "39";

    public static string Root(int node) => $"/mk/{ClusterNetwork.NodeName(node)}";

    /// <summary>Does nothing for other processes, for nodes in containers, which set up their own cgroups, and for those
    /// that systemd keeps in the cgroups of their units.</summary>
    public static void Join(ProcessSpec process, int pid, string mountPoint = "/sys/fs/cgroup")
    {
        if (process is not { Kind: ProcessKind.Kubelet or ProcessKind.Containerd, Container: null, Unit: null }) return;
        var isUnified = File.Exists($"{mountPoint}/cgroup.controllers");
        var tree = isUnified ? mountPoint : $"{mountPoint}/cpu";
        var node = tree + Root(process.Node);
        try
        {
            Directory.CreateDirectory($"{node}/system");
            File.WriteAllText($"{node}/system/cgroup.procs", pid.ToString(CultureInfo.InvariantCulture));
            if (!isUnified) return;
            foreach (var parent in new[] { tree, Path.GetDirectoryName(node), node })
                File.WriteAllText($"{parent}/cgroup.subtree_control", "+cpu");
            File.WriteAllText($"{node}/system/cpu.weight", OneCpu);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or the CPU controller is unavailable. Pods can run without the controller.
        }
    }
}
