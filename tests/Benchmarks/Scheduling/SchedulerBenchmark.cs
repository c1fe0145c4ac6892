using System.Diagnostics;
using System.Globalization;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>
/// How many pods a second the scheduler places, without a server: its queue, search, account and binding, over clusters of several sizes.
/// </summary>
internal static class SchedulerBenchmark
{
    /// <param name="args"><c>[--nodes 3,100,1000] [--pods 2000] [--latency-ms 2] [--elsewhere 0]</c>; the latency is that of a binding,
    /// elsewhere are so many pods that were bound by hand before: one half to the first node, the other to one that does not exist.</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> args)
    {
        var pods = args.Number("--pods", 2000);
        var latency = TimeSpan.FromMilliseconds(double.Parse(args.Option("--latency-ms", "2"), CultureInfo.InvariantCulture));
        var elsewhere = args.Number("--elsewhere", 0);
        Console.WriteLine(
            "| nodes | pods | pods/s | p50 until bound | p99 until bound | allocated a pod | bound before, taken in | heap |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|");
        await MeasureAsync(3, 300, latency, 0);
        foreach (var nodes in args.Option("--nodes", "3,100,1000").Split(','))
        {
            var result = await MeasureAsync(int.Parse(nodes, CultureInfo.InvariantCulture), pods, latency, elsewhere);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"| {nodes} | {pods} | {result.Rate:N0} | {result.Median.TotalMilliseconds:N2} ms | {result.Worst.TotalMilliseconds:N2} ms | {result.Allocated / 1024.0:N1} KiB | {elsewhere} in {result.TakenIn.TotalSeconds:N2} s | {result.Heap >> 20} MiB |"));
        }

        return 0;
    }

    private static async Task<Result> MeasureAsync(int nodes, int pods, TimeSpan latency, int elsewhere)
    {
        using var scheduler = new BenchmarkScheduler(latency, pods);
        for (var i = 0; i < nodes; i++) scheduler.Watch.NodeAdded(NodeOf(i));
        var taking = Stopwatch.GetTimestamp();
        for (var i = 0; i < elsewhere; i++) scheduler.Watch.PodAdded(PodInfo.Of(PodOf(-1 - i, i % 2 == 0 ? "node-0" : "no-such-node")));
        var takenIn = Stopwatch.GetElapsedTime(taking);
        using var stop = new CancellationTokenSource();
        var before = GC.GetTotalAllocatedBytes();
        var began = Stopwatch.GetTimestamp();
        var run = scheduler.Loop.RunAsync(stop.Token);
        for (var i = 0; i < pods; i++) scheduler.Add(PodOf(i));
        await scheduler.AllBound;
        var took = Stopwatch.GetElapsedTime(began);
        var allocated = GC.GetTotalAllocatedBytes() - before;
        await stop.CancelAsync();
        try
        {
            await run;
        }
        catch (OperationCanceledException)
        {
            // It was told to end.
        }

        var times = scheduler.UntilBound.Order().ToArray();
        return new Result(pods / took.TotalSeconds, times[times.Length / 2], times[times.Length * 99 / 100], (double)allocated / pods,
            takenIn, GC.GetTotalMemory(forceFullCollection: true));
    }

    private static Node NodeOf(int index) => new()
    {
        Metadata = new ObjectMeta
        {
            Name = $"node-{index}",
            Uid = $"n{index}",
            Labels = new Dictionary<string, string> { ["kubernetes.io/hostname"] = $"node-{index}" },
        },
        Status = new NodeStatus { Allocatable = Amounts(("cpu", "64"), ("memory", "256Gi"), ("pods", "100000")) },
    };

    private static Pod PodOf(int index, string? node = null) => new()
    {
        Metadata = new ObjectMeta { Name = $"pod-{index}", Namespace = "default", Uid = $"p{index}" },
        Spec = new PodSpec
        {
            SchedulerName = "default-scheduler",
            NodeName = node,
            Containers = [new Container
            {
                Name = "c",
                Image = "web:1",
                Resources = new ResourceRequirements { Requests = Amounts(("cpu", "10m"), ("memory", "32Mi")) },
            }],
        },
    };

    private static Dictionary<string, Quantity> Amounts(params (string Name, string Amount)[] amounts) =>
        amounts.ToDictionary(a => a.Name, a => new Quantity(a.Amount));

    private sealed record Result(double Rate, TimeSpan Median, TimeSpan Worst, double Allocated, TimeSpan TakenIn, long Heap);
}
