using System.Diagnostics;
using MiniKube.Benchmarks.Store.Load;

namespace MiniKube.Benchmarks.Store;

/// <summary>The first gets of a new cluster, and the memory of a member after them, in megabytes.</summary>
internal sealed record ColdResult(Measurement Linearizable, Measurement Serializable, double Megabytes);

/// <summary>
/// Starts a cluster, writes its keys and reads them at once. The calls are counted instead of timed, so that both stores have done the same
/// work when their memory is measured.
/// </summary>
internal static class ColdBenchmark
{
    public const string Linearizable = "cold-get-linearizable-100";
    public const string Serializable = "cold-get-serializable-100";

    private const int Clients = 100;
    private const int Gets = 20_000;

    public static async Task<ColdResult> MeasureAsync(string program, string folder, int port)
    {
        ColdResult result;
        await using (var cluster = await BenchmarkCluster.StartAsync(program, folder, port))
        {
            await CallLoad.RunAsync(cluster, CallWorkload.Fill("bench/", CallWorkload.KeySpace), new Window(0, long.MaxValue));
            var linearizable = await GetAsync(cluster, serializable: false);
            var serializable = await GetAsync(cluster, serializable: true);
            result = new ColdResult(linearizable, serializable, cluster.ResidentMegabytes());
        }

        Directory.Delete(folder, recursive: true);
        return result;
    }

    private static async Task<Measurement> GetAsync(BenchmarkCluster cluster, bool serializable)
    {
        var before = cluster.ProcessorTime();
        var window = new Window(Stopwatch.GetTimestamp(), long.MaxValue);
        var calls = await CallLoad.RunAsync(cluster, CallWorkload.Get(Clients, serializable).Limited(Gets), window);
        return Measurement.Of(calls, TimeSpan.FromSeconds(calls.Max(call => call.At)), cluster.ProcessorTime() - before);
    }
}
