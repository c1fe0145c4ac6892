using System.Globalization;
using MiniKube.Benchmarks.Store;

namespace MiniKube.Benchmarks.Api;

/// <summary>Our API server on our store and on Debian's etcd, next to a kube-apiserver if one is given. Each store has one member. The
/// servers are loaded in turns of a few seconds, because the speed of a shared machine changes from one minute to the next.</summary>
internal static class ApiBenchmark
{
    private const int StorePort = 21930;
    private const int ServerPort = 21990;

    private delegate IAsyncEnumerable<ApiResult[]> Workload(ApiWorkloads workloads);

    public static async Task<int> RunAsync(ApiBenchmarkOptions options)
    {
        List<Column> columns = options.Peer is { } peer ? [new("peer on etcd", peer, "etcd")] : [];
        columns.AddRange(from store in options.Stores
                         from build in options.Ours.Index()
                         let name = options.Ours.Length == 1 ? "ours" : $"build {build.Index + 1}"
                         select new Column($"{name} on {store}", build.Item, store == "etcd" ? store : $"{options.Bundle}/{store}"));
        if (options.Rows is not ["crds"]) await MeasureInTurnsAsync(columns, options, w => w.OfPodsAsync());
        // The definitions get new stores, because a faster server has created more pods by now.
        if (options.Rows.Contains("crds")) await MeasureInTurnsAsync(columns, options, w => w.OfDefinitionsAsync());

        Line("", columns.Select(c => c.Title).Append("last to first"));
        foreach (var (row, first) in columns[0].Results.Index())
        {
            var ratio = columns[^1].Results[row].Value / first.Value;
            var better = string.Create(CultureInfo.InvariantCulture, $"{(first.Unit == "/s" ? ratio : 1 / ratio):F1}x");
            Line(first.Name, columns.Select(c => Text(c.Results[row])).Append(better));
            if (first.Cost is not null) Line("  CPU µs: server, store, client", columns.Select(c => $"{c.Results[row].Cost}"));
        }

        return 0;
    }

    private static async Task MeasureInTurnsAsync(List<Column> columns, ApiBenchmarkOptions options, Workload workload)
    {
        var runs = columns.Select((column, i) => OnNewStoreAsync(column, i, options, workload).GetAsyncEnumerator()).ToList();
        try
        {
            for (var i = 0; await runs[i].MoveNextAsync(); i = (i + 1) % runs.Count)
            {
                columns[i].Results.AddRange(runs[i].Current);
                if (i == runs.Count - 1 && runs[i].Current is [var row, ..]) await Console.Error.WriteLineAsync($"measured: {row.Name}");
            }
        }
        finally
        {
            foreach (var run in runs) await run.DisposeAsync();
        }
    }

    private static async IAsyncEnumerable<ApiResult[]> OnNewStoreAsync(
        Column column, int index, ApiBenchmarkOptions options, Workload workload)
    {
        var folder = Directory.CreateTempSubdirectory("mk-bench-");
        try
        {
            await using var store = await BenchmarkCluster.StartAsync(column.Store, folder.FullName, StorePort + (2 * index), members: 1);
            await using var server = new MeasuredServer(column.Program, ServerPort + index, folder.FullName, store.Urls);
            await foreach (var turn in workload(new ApiWorkloads(server, store, options)))
            {
                await WaitUntilIdleAsync(() => server.ProcessorTime + store.ProcessorTime());
                yield return turn;
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>A server goes on collecting garbage after its turn, which would slow down the next one. Waits at most 5 seconds.</summary>
    private static async Task WaitUntilIdleAsync(Func<TimeSpan> processorTime)
    {
        var interval = TimeSpan.FromMilliseconds(100);
        for (var i = 0; i < 50; i++)
        {
            var before = processorTime();
            await Task.Delay(interval);
            if (processorTime() - before <= interval / 10) return;
        }
    }

    private static string Text(ApiResult result) =>
        $"{result.Value.ToString(result.Value < 100 ? "F1" : "F0", CultureInfo.InvariantCulture)} {result.Unit}";

    private static void Line(string name, IEnumerable<string> cells) =>
        Console.WriteLine(name.PadRight(36) + string.Concat(cells.Select(c => c.PadLeft(22))));

    private sealed record Column(string Title, string Program, string Store)
    {
        public List<ApiResult> Results { get; } = [];
    }
}
