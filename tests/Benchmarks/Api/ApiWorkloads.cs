using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Benchmarks.Store;
using MiniKube.Benchmarks.Store.Load;

namespace MiniKube.Benchmarks.Api;

/// <summary>One number of the table.</summary>
/// <param name="Unit">Rates end in <c>/s</c>, and more is better. Of the others, less is.</param>
/// <param name="Cost">Of one request or event.</param>
internal sealed record ApiResult(string Name, double Value, string Unit, CpuTimes? Cost = null);

/// <summary>The CPU time of the three processes that share the machine. A busy machine changes it less than a rate.</summary>
internal sealed record CpuTimes(TimeSpan Server, TimeSpan Store, TimeSpan Client)
{
    public CpuTimes Since(CpuTimes start, int count) =>
        new((Server - start.Server) / count, (Store - start.Store) / count, (Client - start.Client) / count);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"{Server.TotalMicroseconds:F0}, {Store.TotalMicroseconds:F0}, {Client.TotalMicroseconds:F0}");
}

/// <summary>The rows of <c>mk bench apiserver</c>, for one server. Each item ends a turn, and contains the rows that it has
/// completed. All servers take the same number of turns.</summary>
internal sealed partial class ApiWorkloads(MeasuredServer server, BenchmarkCluster store, ApiBenchmarkOptions options)
{
    private const int Clients = 50;
    private const int ListedPods = 5000;
    private const int Watchers = 1000;
    private const int WatchedWrites = 200;
    private const int Definitions = 1000;
    private const string Listed = "/api/v1/namespaces/listed/pods";
    private const string Created = "/api/v1/namespaces/created/pods";
    private int _next;

    private CpuTimes Cpu => new(server.ProcessorTime, store.ProcessorTime(), Environment.CpuUsage.TotalTime);

    public async IAsyncEnumerable<ApiResult[]> OfPodsAsync()
    {
        await server.StartAsync();
        yield return [new("ready after a restart", await server.StartAsync(), "s")];
        foreach (var ns in (string[])["listed", "created"]) await CreateNamespaceAsync(ns);
        await EachAsync(ListedPods, i => server.SendAsync(HttpMethod.Post, Listed, Pod(i)));
        (string Row, string Name, int Clients, Func<int, Task> Request)[] rates =
        [
            ("get", "get", Clients, i => server.SendAsync(HttpMethod.Get, $"{Listed}/p{i % ListedPods}")),
            ("list", $"list of {ListedPods}", 2, _ => server.SendAsync(HttpMethod.Get, Listed)),
            ("selector", "list by selector", 4, _ => server.SendAsync(HttpMethod.Get, Listed + "?labelSelector=group%3Dg7")),
            ("pages", "list in pages of 500", 2, _ => PagesAsync()),
            ("patch", "patch", Clients, i => StampAsync(i % ListedPods, i)),
        ];
        foreach (var rate in rates.Where(r => options.Rows.Contains(r.Row)))
            await foreach (var turn in RoundsAsync(() => RateAsync(rate.Name, rate.Clients, rate.Request))) yield return turn;
        if (options.Rows.Contains("watch"))
            await foreach (var turn in RoundsAsync(WatchAsync)) yield return turn;
        yield return [new("memory after these", server.ResidentMegabytes, "MB")];
        if (!options.Rows.Contains("create")) yield break;
        await foreach (var turn in RoundsAsync(() => RateAsync("create", Clients, i => server.SendAsync(HttpMethod.Post, Created, Pod(i)))))
            yield return turn;
    }

    /// <summary>Compares two processes that have just started, so that no garbage counts.</summary>
    public async IAsyncEnumerable<ApiResult[]> OfDefinitionsAsync()
    {
        await server.StartAsync();
        await server.StartAsync();
        var without = server.ResidentMegabytes;
        const string Path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        await EachAsync(Definitions, i => server.SendAsync(HttpMethod.Post, Path, Definition(i)));
        await EachAsync(Definitions, i => server.WaitAsync($"/apis/g{i}.example.com/v1"));
        var seconds = await server.StartAsync($"/apis/g{Definitions - 1}.example.com/v1/things");
        var added = server.ResidentMegabytes - without;
        await server.StopAsync(); // kube-apiserver would stay busy during the next server's turn
        yield return [new($"memory of {Definitions} CRDs", added, "MB"), new("  ready after a restart", seconds, "s")];
    }

    private static string Pod(int number) => $$$"""
        {"apiVersion":"v1","kind":"Pod","metadata":{"name":"p{{{number}}}","labels":{"app":"web","group":"g{{{number % 100}}}"}},
         "spec":{"containers":[{"name":"web","image":"web:1","ports":[{"containerPort":80}],"env":[{"name":"MODE","value":"benchmark"}],
          "resources":{"requests":{"cpu":"100m","memory":"64Mi"} } }]}}
        """;

    private static string Definition(int number) => $$$"""
        {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"things.g{{{number}}}.example.com"},
         "spec":{"group":"g{{{number}}}.example.com","scope":"Namespaced","names":{"plural":"things","kind":"Thing"},
          "versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{
           "spec":{"type":"object","properties":{"size":{"type":"integer","minimum":1},"image":{"type":"string"} } } } } } }]}}
        """;

    private static Task EachAsync(int count, Func<int, Task> act) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = Clients }, async (i, _) => await act(i));

    [GeneratedRegex("\"continue\":\"([^\"]+)\"")]
    private static partial Regex ContinueToken();

    /// <summary>No controller creates the service account that pods need.</summary>
    private async Task CreateNamespaceAsync(string ns)
    {
        await server.SendAsync(HttpMethod.Post, "/api/v1/namespaces", $$$"""{"metadata":{"name":"{{{ns}}}"}}""");
        await server.SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{ns}/serviceaccounts", """{"metadata":{"name":"default"}}""");
    }

    private Task<string> StampAsync(int pod, long stamp) =>
        server.SendAsync(HttpMethod.Patch, $"{Listed}/p{pod}", $$"""{"metadata":{"annotations":{"stamp":"{{stamp}}"} } }""");

    /// <summary>Warms up, runs one round per turn, and reports the round with the median rate.</summary>
    private async IAsyncEnumerable<ApiResult[]> RoundsAsync(Func<Task<ApiResult[]>> round)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < options.WarmUp;) await round();
        List<ApiResult[]> rounds = [];
        while (rounds.Count < options.Rounds)
        {
            yield return [];
            rounds.Add(await round());
        }

        yield return rounds.OrderBy(rows => rows[0].Value).ElementAt(options.Rounds / 2);
    }

    private async Task<ApiResult[]> RateAsync(string name, int clients, Func<int, Task> request)
    {
        var (clock, start) = (Stopwatch.StartNew(), Cpu);
        var done = await RepeatAsync(options.Duration, clients, request);
        return [new($"{name}, {clients} clients", done / clock.Elapsed.TotalSeconds, "/s", Cpu.Since(start, done))];
    }

    /// <summary>Each client sends one request after another.</summary>
    /// <returns>The number of requests.</returns>
    private async Task<int> RepeatAsync(TimeSpan duration, int clients, Func<int, Task> request)
    {
        var (clock, first) = (Stopwatch.StartNew(), _next);
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async _ =>
        {
            while (clock.Elapsed < duration) await request(Interlocked.Increment(ref _next));
        }));
        return _next - first;
    }

    private async Task PagesAsync()
    {
        for (var next = ""; ContinueToken().Match(await server.SendAsync(HttpMethod.Get, $"{Listed}?limit=500&continue={next}"))
            is { Success: true } token;)
            next = Uri.EscapeDataString(token.Groups[1].Value);
    }

    /// <summary>One client changes a pod again and again. The latency is from the request to the arrival of its event.</summary>
    private async Task<ApiResult[]> WatchAsync()
    {
        var (latencies, open) = (new ConcurrentQueue<double>(), new List<Task>());
        for (var i = 0; i < Watchers; i++)
        {
            var response = await server.OpenAsync(HttpMethod.Get, $"{Listed}?watch=true&labelSelector=group%3Dg0&resourceVersion=0"
                + "&fieldSelector=metadata.name%3Dp0");
            open.Add(ReadEventsAsync(response, latencies));
        }

        var (clock, start) = (Stopwatch.StartNew(), Cpu);
        for (var i = 0; i < WatchedWrites; i++) await StampAsync(0, Stopwatch.GetTimestamp());
        await Task.WhenAll(open).WaitAsync(TimeSpan.FromMinutes(5));
        var (elapsed, cost) = (clock.Elapsed, Cpu.Since(start, latencies.Count));
        var events = Measurement.Of([.. latencies], elapsed, TimeSpan.Zero);
        return [new($"events to {Watchers} watchers", events.Rate, "/s", cost), new("  p99", events.P99, "ms")];
    }

    private static async Task ReadEventsAsync(HttpResponseMessage response, ConcurrentQueue<double> latencies)
    {
        using var _ = response;
        await using var events = await response.Content.ReadAsStreamAsync();
        var buffer = new byte[16 * 1024];
        for (var (left, filled) = (WatchedWrites, 0); left > 0;)
        {
            filled += await events.ReadAtLeastAsync(buffer.AsMemory(filled), 1);
            ReadOnlySpan<byte> unread = buffer.AsSpan(0, filled);
            for (int end; (end = unread.IndexOf((byte)'\n')) >= 0; unread = unread[(end + 1)..])
            {
                if (!unread.StartsWith("{\"type\":\"MODIFIED\""u8)) continue;
                latencies.Enqueue(Stopwatch.GetElapsedTime(StampOf(unread[..end])).TotalMilliseconds);
                left--;
            }

            unread.CopyTo(buffer);
            filled = unread.Length;
        }
    }

    private static long StampOf(ReadOnlySpan<byte> line)
    {
        var name = "\"stamp\":\""u8;
        var value = line[(line.IndexOf(name) + name.Length)..];
        return long.Parse(value[..value.IndexOf((byte)'"')], CultureInfo.InvariantCulture);
    }
}
