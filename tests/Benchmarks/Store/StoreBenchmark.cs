using MiniKube.Benchmarks.Charts;
using MiniKube.Benchmarks.Store.Load;

namespace MiniKube.Benchmarks.Store;

/// <summary>
/// Ours against an etcd: the same clients, the same disk, three members each. The two take turns in every round of
/// every row, and the median of the rounds counts, for each number.
/// </summary>
internal sealed class StoreBenchmark(StoreBenchmarkOptions options)
{
    private const int EtcdPort = 21900;
    private const int OurPort = 21920;
    private const int Watchers = 100;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(0.5);
    private static readonly string Watch = $"watch-{Watchers}";
    private static readonly string[] Cold = [ColdBenchmark.Linearizable, ColdBenchmark.Serializable, "memory-after-gets"];

    private static readonly CallWorkload[] Calls =
    [
        CallWorkload.Put(1), CallWorkload.Put(16), CallWorkload.Put(100), CallWorkload.Put(1000), CallWorkload.Create(100),
        CallWorkload.Get(100, serializable: false), CallWorkload.Get(100, serializable: true), CallWorkload.Prefix(16),
        CallWorkload.Put(16).Separate(), CallWorkload.Put(100).Separate(), CallWorkload.Get(16, serializable: false).Separate(),
        CallWorkload.Get(100, serializable: false).Separate(),
        CallWorkload.Prefix(16).Separate(), CallWorkload.Prefix(100).Separate(),
    ];

    private readonly StoreTable _table = new(Console.Out);

    /// <summary>The names that <c>--workloads</c> selects from.</summary>
    public static IEnumerable<string> Workloads =>
        [.. Cold, .. Calls.Select(c => c.Name), Watch, "memory-85k", "restart", "failover"];

    public static async Task<int> RunAsync(StoreBenchmarkOptions options)
    {
        if (options.Ratios is { } path) WritablePath.RequireFile("ratios", path);
        var etcd = options.Only == "ours" ? "etcd" : await ProgramVersion.OfAsync("etcd", options.Etcd);
        if (options.Only != "etcd") await ProgramVersion.OfAsync("store", options.Binary);
        WritablePath.RequireFolder("folder", options.Folder);
        if (options.Only != "etcd") ProgramForm.Print(options.Binary, "store");
        return await Scratch.RunAsync(folder => new StoreBenchmark(options with { Folder = folder }).RunRowsAsync(etcd), options.Folder);
    }

    private async Task RunRowsAsync(string etcdVersion)
    {
        _table.Head(etcdVersion);
        if (Cold.Any(options.Includes)) await RunColdAsync();
        if (Calls.Select(c => c.Name).Append(Watch).Any(options.Includes)) await RunSharedAsync();
        if (options.Includes("memory-85k")) await RunCostAsync("memory", "memory with 85,000 keys", "MB", MemoryBenchmark.MeasureAsync);
        if (options.Includes("restart"))
            await RunCostAsync("restart", $"restart, {options.RestartMebibytes} MiB", "s",
                (p, f, n) => RestartBenchmark.MeasureAsync(p, f, n, options));
        if (options.Includes("failover")) await RunFailoverAsync();
        Console.WriteLine("This client needs less CPU time than etcd's Go client. A Go program on the same processors sees smaller gains.");
        if (options.Ratios is { } path) RatioFile.Write(path, _table.Ratios);
    }

    /// <summary>The rows of a cluster that has just started. Every round has new clusters.</summary>
    private async Task RunColdAsync()
    {
        List<ColdResult> theirs = [], own = [];
        var folder = Path.Combine(options.Folder, "cold");
        for (var round = 0; round < options.Rounds; round++)
        {
            if (options.Only != "ours")
                theirs.Add(await StolenTime.AvoidAsync(() => ColdBenchmark.MeasureAsync(options.Etcd, folder, EtcdPort)));
            if (options.Only != "etcd")
                own.Add(await StolenTime.AvoidAsync(() => ColdBenchmark.MeasureAsync(options.Binary, folder, OurPort)));
        }

        Rates(ColdBenchmark.Linearizable, r => r.Linearizable);
        Rates(ColdBenchmark.Serializable, r => r.Serializable);
        _table.Costs(StoreTable.MemoryAfterGets, "MB", Memory(theirs), Memory(own));

        void Rates(string name, Func<ColdResult, Measurement> row)
        {
            _table.Rates(name, Measurement.Median([.. theirs.Select(row)]), Measurement.Median([.. own.Select(row)]));
            if (options.Timeline) _table.Timelines(theirs.Select(row), own.Select(row));
        }

        static double? Memory(List<ColdResult> rounds) =>
            rounds.Count == 0 ? null : rounds.Select(r => r.Megabytes).Order().ElementAt(rounds.Count / 2);
    }

    /// <summary>The rows that share one cluster of each kind.</summary>
    private async Task RunSharedAsync()
    {
        await using var etcd = options.Only == "ours" ? null : await StartAsync(options.Etcd, "etcd", EtcdPort);
        if (etcd is not null) await WarmUpAsync(etcd);
        await using var ours = options.Only == "etcd" ? null : await StartAsync(options.Binary, "ours", OurPort);
        if (ours is not null) await WarmUpAsync(ours);
        using var pauses = options.Pauses ? new MachinePauses() : null;
        foreach (var workload in Calls.Where(w => options.Includes(w.Name)))
            await RunRateAsync(workload.Name, etcd, ours,
                (cluster, duration) => CallLoad.MeasureAsync(cluster, workload, WarmUp, duration, pauses));
        if (options.Includes(Watch))
            await RunRateAsync(Watch, etcd, ours, (cluster, duration) => WatchLoad.MeasureAsync(cluster, Watchers, WarmUp, duration));
    }

    private Task<BenchmarkCluster> StartAsync(string program, string name, int port) =>
        BenchmarkCluster.StartAsync(program, Path.Combine(options.Folder, name), port);

    private async Task WarmUpAsync(BenchmarkCluster cluster)
    {
        await CallLoad.RunAsync(cluster, CallWorkload.Fill("bench/", CallWorkload.KeySpace), new Window(0, long.MaxValue));
        await CallLoad.RunAsync(cluster, CallWorkload.Fill("many/", CallWorkload.PrefixKeys), new Window(0, long.MaxValue));
        CallWorkload[] mix = [CallWorkload.Put(16), CallWorkload.Create(50), CallWorkload.Get(4, serializable: false),
            CallWorkload.Get(4, serializable: true), CallWorkload.Prefix(1)];
        var window = Window.After(TimeSpan.Zero, TimeSpan.FromSeconds(options.WarmUp));
        await Task.WhenAll(mix.Select(w => CallLoad.RunAsync(cluster, w, window)));
    }

    private async Task RunRateAsync(string name, BenchmarkCluster? etcd, BenchmarkCluster? ours,
        Func<BenchmarkCluster, TimeSpan, Task<Measurement>> measure)
    {
        List<Measurement> theirs = [], own = [];
        var duration = TimeSpan.FromSeconds(options.Seconds);
        for (var round = 0; round < options.Rounds; round++)
        {
            if (etcd is not null) theirs.Add(await StolenTime.AvoidAsync(() => measure(etcd, duration)));
            if (ours is not null) own.Add(await StolenTime.AvoidAsync(() => measure(ours, duration)));
            etcd?.Rotate();
            ours?.Rotate();
        }

        var (middle, ownMiddle) = (Measurement.Median(theirs), Measurement.Median(own));
        _table.Rates(name, middle, ownMiddle);
        if (options.Pauses) _table.Pauses(middle, ownMiddle);
        if (options.Timeline) _table.Timelines(theirs, own);
    }

    private async Task RunCostAsync(string folder, string name, string unit, Func<string, string, int, Task<double>> measure)
    {
        var etcd = options.Only == "ours"
            ? (double?)null
            : await measure(options.Etcd, Path.Combine(options.Folder, folder, "etcd"), EtcdPort);
        var ours = options.Only == "etcd"
            ? (double?)null
            : await measure(options.Binary, Path.Combine(options.Folder, folder, "ours"), OurPort);
        _table.Costs(name, unit, etcd, ours);
        Directory.Delete(Path.Combine(options.Folder, folder), recursive: true);
    }

    private async Task RunFailoverAsync()
    {
        var etcd = options.Only == "ours"
            ? null
            : await FailoverBenchmark.MeasureAsync(options.Etcd, Path.Combine(options.Folder, "failover-etcd"), EtcdPort, options.Kills);
        var ours = options.Only == "etcd"
            ? null
            : await FailoverBenchmark.MeasureAsync(options.Binary, Path.Combine(options.Folder, "failover-ours"), OurPort, options.Kills);
        var kills = options.Kills == 1 ? "1 kill" : $"{options.Kills} kills";
        _table.Costs($"failover p50, {kills}", "ms", etcd?.P50, ours?.P50);
        _table.Costs($"failover p99, {kills}", "ms", etcd?.P99, ours?.P99);
    }
}
