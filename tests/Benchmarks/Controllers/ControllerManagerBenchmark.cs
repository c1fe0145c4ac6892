using MiniKube.Benchmarks.Scheduling;
using MiniKube.Machinery.Cluster.Layout;

namespace MiniKube.Benchmarks.Controllers;

/// <summary>The memory of a controller manager that runs all its controllers in a cluster with many nodes and pods: after its start, after
/// all pods have changed, and after it had to list them again.</summary>
internal static class ControllerManagerBenchmark
{
    /// <summary>The informer of the controllers, and the monitor of the garbage collector.</summary>
    private const int PodWatches = 2;

    /// <param name="args"><c>[--nodes 5000] [--pods 100000] [--changes 2]</c>: the last is how often each pod changes.</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> args)
    {
        var (nodes, pods) = (args.Number("--nodes", 5000), args.Number("--pods", 100_000));
        var program = MeasuredProcess.Choose(args, "mk-controller-manager");
        await using var cluster = await LargeCluster.StartAsync(nodes, pods);

        // With the usual limit on requests, it would take minutes to create the endpoints of all Services. And on a busy machine,
        // Leases that are renewed late must not make nodes look dead.
        using var manager = new MeasuredProcess(program, RuntimeSettings.ControllerManager,
            cluster, "--kube-api-qps=1000", "--node-monitor-grace-period=1h");
        var renewed = 0;
        await using var kubelets = new Timer(_ => cluster.RenewLease(Interlocked.Increment(ref renewed) % nodes), null, 0,
            Math.Max(1, 10_000 / nodes));

        var services = pods / LargeClusterObjects.PodsPerApp;
        await manager.WaitUntilAsync(() => cluster.Pods.Opened >= PodWatches
            && cluster.Writes.GetValueOrDefault("POST endpointslices") >= services
            && cluster.Writes.GetValueOrDefault("POST endpoints") >= services);
        await ReportAsync(manager, $"read {nodes} nodes and {pods} pods, and created the endpoints of {services} Services");
        for (var round = 0; round < args.Number("--changes", 2); round++)
        {
            await ChangeAllAsync(cluster, manager, pods, new Random(round));
            await ReportAsync(manager, "every pod has changed");
        }

        var opened = cluster.Pods.Opened;
        cluster.Pods.Expire();
        await manager.WaitUntilAsync(() => cluster.Pods.Opened >= opened + PodWatches);
        await ReportAsync(manager, "listed the pods again");
        var writes = cluster.Writes.OrderBy(w => w.Key, StringComparer.Ordinal).Select(w => $"{w.Value} {w.Key}");
        Console.WriteLine($"writes: {string.Join(", ", writes)}");
        return 0;
    }

    // In random order, so that the pods of one application do not arrive together.
    private static async Task ChangeAllAsync(LargeCluster cluster, MeasuredProcess manager, int pods, Random random)
    {
        int[] order = [.. Enumerable.Range(0, pods)];
        random.Shuffle(order);
        foreach (var batch in order.Chunk(500))
        {
            foreach (var pod in batch) cluster.ChangePod(pod);
            await manager.WaitUntilAsync(() => cluster.Pods.Backlog == 0);
        }
    }

    private static async Task ReportAsync(MeasuredProcess manager, string what)
    {
        await Task.Delay(TimeSpan.FromSeconds(5));
        manager.Report($"{what}; {manager.CpuTime.TotalSeconds:N0} s of CPU time so far");
    }
}
