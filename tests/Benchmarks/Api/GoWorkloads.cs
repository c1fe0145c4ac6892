using System.Diagnostics;
using MiniKube.Benchmarks.Store.Load;
using static MiniKube.Benchmarks.Api.ApiResult;

namespace MiniKube.Benchmarks.Api;

/// <summary>The rows of servers that have just started, and of lists in protobuf. They use <see cref="GoPods"/>.</summary>
internal static class GoWorkloads
{
    private const int Pods = 5000;
    private const double ReadyGoal = 10, FirstListGoal = 4, TableGoal = 4;

    /// <summary>Starts an empty store and the server together. An unreported round loads their files and warms up this process.</summary>
    public static async IAsyncEnumerable<ApiResult[]> OfStartsAsync(ApiLoad load)
    {
        for (var round = 0; round <= load.Options.Rounds; round++)
        {
            await load.Store.WipeAsync(0);
            var seconds = await load.Server.StartWithAsync(() => load.Store.Start(0));
            await load.Server.StopAsync();
            yield return round == 0 ? [] : [new("store and server ready from nothing", seconds * 1000, "ms", Goal: ReadyGoal)];
        }
    }

    /// <summary>One round on a new store. The time runs from the first success of <c>/readyz</c>.</summary>
    public static async IAsyncEnumerable<ApiResult[]> OfColdCreatesAsync(ApiLoad load, bool protobuf)
    {
        var (pods, latencies) = (new GoPods(load), new double[Pods]);
        await load.Server.StartAsync();
        var (clock, start) = (Stopwatch.StartNew(), load.Cpu);
        await load.CreateNamespaceAsync(GoPods.Namespace);
        await ApiLoad.EachAsync(Pods, async i =>
        {
            var sent = Stopwatch.GetTimestamp();
            await pods.CreateAsync(protobuf);
            latencies[i] = Stopwatch.GetElapsedTime(sent).TotalMilliseconds;
        });
        var (elapsed, cost) = (clock.Elapsed, load.Cpu.Since(start, Pods));
        var listed = await pods.CheckedListAsync();
        (clock, start) = (Stopwatch.StartNew(), load.Cpu);
        await ApiLoad.EachAsync(Pods, i => pods.GetAsync(i + 1, protobuf));
        var encoding = protobuf ? "protobuf" : "JSON";
        var gets = new ApiResult($"first 5,000 gets, {encoding}, {ApiLoad.Clients} clients", Pods / clock.Elapsed.TotalSeconds, "/s",
            load.Cpu.Since(start, Pods), UsualGoal);
        await load.Server.StopAsync();
        var creates = Measurement.Of([.. latencies], elapsed, TimeSpan.Zero);
        var name = $"first 5,000 creates, {encoding}";
        ApiResult[] rows =
            [new($"{name}, {ApiLoad.Clients} clients", creates.Rate, "/s", cost, UsualGoal), new($"{name}: p99", creates.P99, "ms")];
        yield return protobuf
            ? [.. rows, gets, new("first list after 5,000 creates, protobuf", listed, "ms", Goal: FirstListGoal)]
            : [.. rows, gets];
    }

    public static async IAsyncEnumerable<ApiResult[]> OfListsAsync(ApiLoad load)
    {
        var pods = new GoPods(load);
        await load.Server.StartAsync();
        await load.CreateNamespaceAsync(GoPods.Namespace);
        await ApiLoad.EachAsync(Pods, _ => pods.CreateAsync(protobuf: true));
        await pods.CheckedListAsync(); // warms up this process
        yield return [];
        for (var round = 0; round < load.Options.Rounds && load.Options.HasAny("first-list"); round++)
        {
            await load.Server.StartAsync();
            yield return [new("first list of 5,000 after a restart, protobuf", await pods.CheckedListAsync(), "ms", Goal: FirstListGoal)];
        }

        var tables = load.RoundsAsync("table", () => load.RateAsync("table of 5,000", clients: 1, TableGoal, _ => pods.GetTableAsync()));
        await foreach (var turn in tables) yield return turn;

        if (!load.Options.HasAny("list-protobuf", "list-gzip")) yield break;
        await ApiLoad.EachAsync(Pods, _ => pods.CreateAsync(protobuf: true));
        await pods.CheckedListAsync();
        await foreach (var turn in ListsAsync("list-protobuf", "list of 10,000, protobuf", gzip: false)) yield return turn;
        await foreach (var turn in ListsAsync("list-gzip", "list of 10,000, protobuf and gzip", gzip: true)) yield return turn;

        IAsyncEnumerable<ApiResult[]> ListsAsync(string row, string name, bool gzip) =>
            load.RoundsAsync(row, () => load.RateAsync(name, clients: 2, UsualGoal, _ => pods.ListAsync(gzip)));
    }
}
