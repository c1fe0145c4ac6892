using System.Diagnostics;
using MiniKube.Machinery.Cluster.Layout;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>Memory and speed of a scheduler process in a cluster with many nodes and pods.</summary>
internal static class LargeClusterBenchmark
{
    /// <param name="args"><c>[--nodes 5000] [--bound 100000] [--pods 3000]</c>: the pods that are there before, and those to place.</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> args)
    {
        var (nodes, bound, pods) = (args.Number("--nodes", 5000), args.Number("--bound", 100_000), args.Number("--pods", 3000));
        var program = MeasuredProcess.Choose(args, "mk-scheduler");
        await using var cluster = await LargeCluster.StartAsync(nodes, bound);
        var began = Stopwatch.GetTimestamp();
        using var scheduler = new MeasuredProcess(program, RuntimeSettings.Scheduler, cluster);
        await scheduler.WaitUntilAsync(() => cluster.Pods.Opened > 0);
        var read = Stopwatch.GetElapsedTime(began);
        await Task.Delay(TimeSpan.FromSeconds(2));
        scheduler.Report($"read {nodes} nodes and {bound} pods in {read.TotalSeconds:N1} s");
        for (var round = 0; round < 2; round++)
        {
            var (before, ownBefore) = (scheduler.CpuTime, Environment.CpuUsage.TotalTime);
            var took = await cluster.PlaceAsync(bound + (round * pods), pods);
            var (cpu, own) = ((scheduler.CpuTime - before) / pods, (Environment.CpuUsage.TotalTime - ownBefore) / pods);
            scheduler.Report($"placed {pods} pods: {(int)(pods / took.TotalSeconds)} pods/s, "
                + $"{cpu.TotalMilliseconds:N2} ms of CPU time per pod (server: {own.TotalMilliseconds:N2} ms)");
        }

        await Task.Delay(TimeSpan.FromSeconds(args.Number("--quiet-seconds", 30)));
        scheduler.Report("quiet");
        return 0;
    }
}
