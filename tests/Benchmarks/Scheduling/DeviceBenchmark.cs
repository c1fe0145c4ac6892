using System.Diagnostics;
using MiniKube.Benchmarks.Testing;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>Speed and memory of scheduler processes that allocate devices. Each gets a new API server with the same waiting pods.</summary>
internal static class DeviceBenchmark
{
    // No controller would remove the taint of a new node.
    private const string Up = "up --simulated --nodes 0 --disable-scheduler --controllers serviceaccount-controller "
        + "--kube-apiserver-arg disable-admission-plugins=TaintNodesByCondition";

    private static readonly TimeSpan MaxSilence = TimeSpan.FromMinutes(1);

    public static async Task<int> RunAsync(DeviceBenchmarkOptions options)
    {
        var ours = Path.GetFullPath($"{options.Bundle}/mk-scheduler");
        ProgramForm.Print(ours);
        if (options.Peer.Length > 0) await ProgramVersion.PrintAsync("peer", options.Peer);
        Console.WriteLine(
            $"{options.Nodes} nodes of {DeviceWorkload.DevicesPerNode} devices, {options.Pods} pods with {options.PerPod} each");
        return await Scratch.RunAsync(async folder =>
        {
            var rate = await MeasureAsync("ours", ours, folder, options);
            if (options.Peer.Length > 0)
                Console.WriteLine($"{rate / await MeasureAsync("peer", options.Peer, folder, options):N2} times the rate of the peer");
        }, graceSeconds: 30);
    }

    /// <returns>Pods per second, from the first binding to the last.</returns>
    private static async Task<double> MeasureAsync(string name, string program, string folder, DeviceBenchmarkOptions options)
    {
        var paths = new ClusterPaths(Path.Combine(folder, name));
        await using var cluster = new SimulatedCluster(Path.GetFullPath($"{options.Bundle}/mk"), paths.Root);
        await cluster.MkAsync(Up);
        await using var client = KubeClient.FromKubeConfig(paths.AdminKubeconfig);
        var workload = new DeviceWorkload(client, options);
        await workload.CreateAsync();

        // By default, kube-scheduler sends only 50 requests a second.
        using var scheduler = new MeasuredProcess(program, RuntimeSettings.Scheduler, _ => paths.AdminKubeconfig,
            "--kube-api-qps=100000", "--kube-api-burst=100000");
        var bindings = WatchBindingsAsync(client, options.Pods);
        await scheduler.WaitUntilAsync(() => bindings.IsCompleted);
        var (first, last) = await bindings;
        var rate = (options.Pods - 1) / (last - first);
        scheduler.Report($"{name,-10}{rate:N0} pods/s, from {first:N1} s to {last:N1} s after its start; "
            + $"{scheduler.CpuTime.TotalMilliseconds / options.Pods:N2} ms of CPU time per pod");
        await workload.VerifyAsync();
        return rate;
    }

    /// <returns>The seconds until the first and the last pod had a node.</returns>
    private static async Task<(double First, double Last)> WatchBindingsAsync(KubeClient client, int pods)
    {
        var (clock, first, bound) = (Stopwatch.StartNew(), 0.0, 0);
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(Scratch.Interrupted);
        silence.CancelAfter(MaxSilence);
        try
        {
            var watch = client.Resource<Pod>().WatchAsync(null, new ListOptions { FieldSelector = "spec.nodeName!=" }, silence.Token);
            await foreach (var change in watch)
            {
                if (change.Type != WatchEventType.Added) continue;
                if (++bound == 1) first = clock.Elapsed.TotalSeconds;
                if (bound == pods) return (first, clock.Elapsed.TotalSeconds);
                silence.CancelAfter(MaxSilence);
            }
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"only {bound} of {pods} pods were bound", e);
        }

        throw new IOException($"the watch ended after {bound} of {pods} bindings");
    }
}
