using System.Diagnostics;
using System.Globalization;
using Databases;
using Databases.Tests;
using MiniKube.Testing;
using Finding = MiniKube.Benchmarks.Cluster.Finding;

namespace MiniKube.Benchmarks.Testing;

/// <summary>What a test pays for its clusters: the first one, each further one, and the runs of a search.</summary>
internal static class TestingBenchmark
{
    private const string WithoutControllers = """{"nodes": 0, "controllers": [], "scheduler": false}""";
    private const int Clusters = 20;
    private static readonly TimeSpan TestDuration = TimeSpan.FromSeconds(1);

    public static async Task<int> RunAsync(TestingBenchmarkOptions options)
    {
        var (host, etcd) = (Path.GetFullPath(options.Host), options.Etcd ?? "etcd");
        var mk = Path.Combine(Path.GetDirectoryName(host) ?? "/", "mk");
        await ProgramVersion.PrintAsync("host", host, "mk-testing-host");
        ProgramForm.Print(host, "host");
        if (options.Parts.Any(part => part is "explore" or "rehearse" or "large"))
            await ProgramVersion.OfAsync("host", mk);
        if (options.Peer.Length > 0) await ProgramVersion.PrintAsync("peer", options.Peer);
        if (options.Peer.Length > 0 || options.Etcd is not null) await ProgramVersion.PrintAsync("etcd", etcd);
        Console.WriteLine(Finding.Heading);
        return await Scratch.RunAsync(async folder =>
        {
            // A host ends with this process, and removes its own files. So an interruption need not wait for the first three parts.
            var peer = options.Peer.Length > 0 ? new EnvtestPeer(etcd, options.Peer, Path.Combine(folder, "peer")) : null;
            if (options.Parts.Contains("first")) await FirstAsync(host, peer, options.Rounds).WaitAsync(Scratch.Interrupted);
            if (options.Parts.Contains("further")) await FurtherAsync(host).WaitAsync(Scratch.Interrupted);
            if (options.Parts.Contains("search")) await SearchAsync(host).WaitAsync(Scratch.Interrupted);
            if (options.Parts.Contains("explore")) await new ExploreMeasurement().RunAsync(mk, options.Explore, folder);
            if (options.Parts.Contains("rehearse")) await RehearsalMeasurement.RunAsync(mk, options, folder);
            if (!options.Parts.Contains("large")) return;
            await using var large = new SimulatedCluster(mk, Path.Combine(folder, "large"));
            await new LargeSimulation(large, options.Nodes).RunAsync(TimeSpan.FromSeconds(options.IdleSeconds));
        }, graceSeconds: 60);
    }

    private static async Task FirstAsync(string program, EnvtestPeer? peer, int rounds)
    {
        List<(double Seconds, double Megabytes)> whole = [], bare = [], original = [];
        for (var round = 0; round < rounds; round++)
        {
            whole.Add(await StolenTime.AvoidAsync(() => StartHostAsync(program, "{}")));
            bare.Add(await StolenTime.AvoidAsync(() => StartHostAsync(program, WithoutControllers)));
            if (peer is not null) original.Add(await StolenTime.AvoidAsync(() => peer.MeasureAsync()));
        }

        var peerSeconds = peer is null ? double.NaN : Finding.Median(original.Select(m => m.Seconds));
        Print("first cluster", whole);
        Print("first cluster, without controllers, scheduler and nodes", bare);
        if (peer is not null) Print("etcd and kube-apiserver", original);

        void Print(string what, List<(double Seconds, double Megabytes)> measured)
        {
            List<double> times = [.. measured.Select(m => m.Seconds)];
            var (seconds, megabytes) = (Finding.Median(times), Finding.Median(measured.Select(m => m.Megabytes)));
            var detail = string.Create(CultureInfo.InvariantCulture, $"{Finding.Spread(times)}, {megabytes:0} MB");
            Console.WriteLine(peer is null || measured == original
                ? string.Create(CultureInfo.InvariantCulture, $"{what,-58}{seconds,8:0.00} {"s",-32}{detail}")
                : new Finding(what, seconds, peerSeconds / 3, "s",
                    string.Create(CultureInfo.InvariantCulture, $"{detail}, {peerSeconds / seconds:0.0} times as fast")).ToString());
        }
    }

    private static async Task<(double Seconds, double Megabytes)> StartHostAsync(string program, string settings)
    {
        var clock = Stopwatch.StartNew();
        await using var host = await MeasuredHost.StartAsync(program);
        await host.StartClusterAsync(settings);
        return (clock.Elapsed.TotalSeconds, host.ResidentMegabytes);
    }

    /// <summary>The memory is measured when the spare cluster has started too, and that one counts.</summary>
    private static async Task FurtherAsync(string program)
    {
        await using var host = await MeasuredHost.StartAsync(program);
        List<string> running = [await host.StartClusterAsync()];
        await Task.Delay(TestDuration);
        var before = host.ResidentMegabytes;
        List<double> withoutPause = [], afterTest = [];
        while (running.Count < Clusters) running.Add(await TimedAsync(host, withoutPause));
        await Task.Delay(TestDuration * 2);
        var megabytes = (host.ResidentMegabytes - before) / Clusters;
        foreach (var id in running) await host.StopClusterAsync(id);
        while (afterTest.Count < Clusters)
        {
            var id = await TimedAsync(host, afterTest);
            await Task.Delay(TestDuration);
            await host.StopClusterAsync(id);
        }

        Console.WriteLine(Time("each further cluster, without a pause", withoutPause));
        Console.WriteLine(Time("each further cluster, after a test of one second", afterTest));
        Console.WriteLine(new Finding($"memory of each, with {Clusters} running", megabytes, 30, "MB"));

        static Finding Time(string what, List<double> times) => new(what, Finding.Median(times), 200, "ms", Finding.Spread(times));
    }

    private static async Task<string> TimedAsync(MeasuredHost host, List<double> milliseconds)
    {
        var clock = Stopwatch.StartNew();
        var id = await host.StartClusterAsync();
        milliseconds.Add(clock.Elapsed.TotalMilliseconds);
        return id;
    }

    /// <summary>A whole search of the mended example in a new host. Its runs without a fault take time, but are not counted.</summary>
    private static async Task SearchAsync(string program)
    {
        Environment.SetEnvironmentVariable("MK_TESTING_HOST", program);
        await using var cluster = await TestCluster.StartAsync();
        await cluster.ApplyAsync("deploy/examples/operator/config");
        var options = new ExploreOptions { User = await cluster.CreateServiceAccountAsync("database-operator") };
        var mended = TestOperator.InProcess((kubeconfig, stop) => new FixedDatabaseOperator(kubeconfig).RunAsync(stop));
        var clock = Stopwatch.StartNew();
        var result = await cluster.ExploreAsync(mended, Scenario.RunAsync, options);
        var (seconds, runs) = (clock.Elapsed.TotalSeconds, result.Faults.Count);
        result.ThrowIfFound();
        Console.WriteLine(new Finding("100 runs of a search", seconds * 100 / runs, 60, "s",
            string.Create(CultureInfo.InvariantCulture, $"{runs} runs in {seconds:0.0} s")));
    }
}
