using System.Diagnostics;
using MiniKube.Benchmarks.Store;

namespace MiniKube.Benchmarks.Api;

/// <summary>Sends requests to one API server and its store, and measures their rate.</summary>
internal sealed class ApiLoad(MeasuredServer server, BenchmarkCluster store, ApiBenchmarkOptions options)
{
    public const int Clients = 50;

    private int _next;

    public MeasuredServer Server => server;

    public BenchmarkCluster Store => store;

    public ApiBenchmarkOptions Options => options;

    public CpuTimes Cpu => new(server.ProcessorTime, store.ProcessorTime(), Environment.CpuUsage.TotalTime);

    /// <summary>Runs the action for each number below <paramref name="count"/>, with <see cref="Clients"/> at a time.</summary>
    public static Task EachAsync(int count, Func<int, Task> act) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = Clients }, async (i, _) => await act(i));

    /// <summary>No controller creates the service account that pods need.</summary>
    public async Task CreateNamespaceAsync(string ns)
    {
        await server.SendAsync(HttpMethod.Post, "/api/v1/namespaces", $$$"""{"metadata":{"name":"{{{ns}}}"}}""");
        await server.SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{ns}/serviceaccounts", """{"metadata":{"name":"default"}}""");
    }

    /// <summary>Warms up, and then runs one round per turn. Does nothing unless the options name the row.</summary>
    public async IAsyncEnumerable<ApiResult[]> RoundsAsync(string row, Func<Task<ApiResult[]>> round)
    {
        if (!options.HasAny(row)) yield break;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed.TotalSeconds < options.WarmUpSeconds;) await round();
        yield return [];
        for (var i = 0; i < options.Rounds; i++) yield return await round();
    }

    /// <summary>One round, in which each client sends one request after another.</summary>
    public async Task<ApiResult[]> RateAsync(string name, int clients, double? goal, Func<int, Task> request)
    {
        var (start, first, clock) = (Cpu, _next, Stopwatch.StartNew());
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async _ =>
        {
            do await request(Interlocked.Increment(ref _next));
            while (clock.Elapsed.TotalSeconds < options.Seconds);
        }));
        var done = _next - first;
        return [new($"{name}, {clients} clients", done / clock.Elapsed.TotalSeconds, "/s", Cpu.Since(start, done), goal)];
    }
}
