using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Switches a node off, at once or gracefully.</summary>
public static class NodePower
{
    /// <summary>Kills all containers of a node with their shims, as a power failure does. Returns the number of pods.</summary>
    public static int KillContainers(this LocalCluster cluster, string node)
    {
        var container = cluster.ProcessesOf(node).First().Container;
        var inside = container is null ? "/proc/self" : $"/proc/{container.RequirePid()}";
        return Leftovers.KillShims(cluster.Paths.ContainerdSocket(cluster.NodeNumber(node)), ProcessFinder.NamespaceOf(inside));
    }

    /// <summary>Shuts a node down gracefully: its kubelet terminates the pods, and then its other processes are stopped.</summary>
    /// <exception cref="ClusterException">There is no such node, or its kubelet is not running.</exception>
    public static async Task ShutDownAsync(this LocalCluster cluster, string node, CancellationToken cancellationToken)
    {
        cluster.RequireNode(node);
        var kubelet = cluster.ProcessesOf(node).First(p => p.Spec.Kind == ProcessKind.Kubelet);
        var wasRunning = await kubelet.StopAsync(KubeletProcess.ShutdownGrace * 3, Signal.Power, cancellationToken).ConfigureAwait(false);
        if (!wasRunning)
            throw new ClusterException($"{kubelet.Name} is not running, so it cannot end the pods");

        foreach (var process in cluster.ProcessesOf(node).Reverse())
            await process.StopAsync(cancellationToken).ConfigureAwait(false);
        cluster.KillContainers(node);
    }
}
