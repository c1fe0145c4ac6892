using MiniKube.Node.Kubelet.Eviction;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>How many processes and threads all pods of a node can have together, and a single pod by default.</summary>
public sealed record PidLimits(long AllPods, long OnePod)
{
    /// <summary>A cgroup counts a process once, but it can hold three IDs: its own, and those of a group and a session whose leaders have
    /// ended. With this divisor, a quarter of the IDs remain for the machine's own processes.</summary>
    public const int IdsPerProcess = 4;

    private const int EnoughForOnePod = 1024;

    /// <param name="pidMax">The kernel's <c>pid_max</c>.</param>
    /// <param name="threadsMax">The kernel's <c>threads-max</c>.</param>
    /// <param name="nodes">The number of nodes that share the kernel.</param>
    public static PidLimits Of(long pidMax, long threadsMax, int nodes)
    {
        var all = Math.Min(pidMax / IdsPerProcess, (long)(threadsMax * NodePressures.PidsOfPods)) / nodes;
        return new PidLimits(all, Math.Max(all / 16, Math.Min(EnoughForOnePod, all / 2)));
    }
}
