using System.Diagnostics;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>From nothing, and from a stopped cluster, to all nodes Ready: the whole run of <c>mk up</c> with built executables.</summary>
internal static class StartMeasurement
{
    private const double Limit = 20;

    public static Task<Finding> FirstAsync(MeasuredCluster cluster) => UpAsync(cluster, "mk up, first time, until all nodes are Ready");

    public static async Task<Finding> AgainAsync(MeasuredCluster cluster)
    {
        await cluster.MkAsync("down");
        return await UpAsync(cluster, "mk up after mk down, until all nodes are Ready");
    }

    private static async Task<Finding> UpAsync(MeasuredCluster cluster, string what)
    {
        var (before, begin) = (ProcessTree.CpuSeconds(), Stopwatch.GetTimestamp());
        await cluster.MkAsync("up");
        var seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        var cpu = ProcessTree.CpuSeconds(cluster.Processes.Select(p => p.Find()?.Pid).OfType<int>().Union(cluster.PodProcesses())) - before;
        return new Finding(what, seconds, Limit, "s", FormattableString.Invariant($"{cpu:0.0} s of CPU time"));
    }
}
