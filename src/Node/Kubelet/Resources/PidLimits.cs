namespace MiniKube.Node.Kubelet.Resources;

/// <summary>The limits on processes and threads: for all pods of a node together, for one namespace, and for one pod.</summary>
public sealed record PidLimits(long AllPods, long OnePod)
{
    /// <summary>A cgroup counts a process once, but it can hold three IDs: its own, and those of a group and a session whose leaders have
    /// ended. With this divisor, a quarter of the IDs remain for the machine's own processes.</summary>
    public const int PidMaxDivisor = 4;

    /// <summary>The fraction of <c>threads-max</c> that all pods together can use.</summary>
    public const double ThreadsOfPods = 0.9;

    /// <summary>Above this fraction of a limit, pods are evicted.</summary>
    public const double UnderPressure = 0.85;

    private const int EnoughForOnePod = 1024;

    /// <summary>What Elasticsearch asks for. A pod gets it if that is within the share of a namespace.</summary>
    private const int EnoughForLargePod = 4096;

    /// <summary>The minimum for a node. With many nodes, the sum can exceed the machine's limit.</summary>
    private const int EnoughForANode = 2 * EnoughForOnePod;

    /// <summary>Two thirds of the node's limit, so that one namespace cannot take all IDs.</summary>
    public long OneNamespace => Math.Max(AllPods * 2 / 3, OnePod);

    /// <summary>The highest limit for each namespace at which they would together use no more than one namespace may. It is at least a
    /// sixteenth of the node's limit, so that very many namespaces cannot take everything from the others.</summary>
    /// <param name="used">The processes and threads of each namespace.</param>
    public long FairShare(IEnumerable<long> used)
    {
        var (ascending, left) = (new Queue<long>(used.Order()), OneNamespace);
        while (ascending.Count > 1 && ascending.Peek() <= left / ascending.Count) left -= ascending.Dequeue();
        return Math.Max(left / Math.Max(ascending.Count, 1), AllPods / 16);
    }

    /// <param name="pidMax">The kernel's <c>pid_max</c>.</param>
    /// <param name="threadsMax">The kernel's <c>threads-max</c>.</param>
    /// <param name="nodes">The number of nodes that share the kernel.</param>
    /// <param name="reserved">How many must remain for the machine's own processes.</param>
    public static PidLimits Of(long pidMax, long threadsMax, int nodes, long reserved = 0)
    {
        var all = Math.Max(Math.Min(pidMax / PidMaxDivisor, (long)(threadsMax * ThreadsOfPods)) / nodes, EnoughForANode);
        if (reserved > 0) all = Math.Min(all, Math.Min(pidMax, threadsMax) - reserved);
        return new PidLimits(all, Math.Max(all / 16, all * 2 / 3 >= EnoughForLargePod ? EnoughForLargePod : EnoughForOnePod));
    }
}
