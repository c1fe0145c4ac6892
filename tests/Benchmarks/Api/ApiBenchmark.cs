using MiniKube.Benchmarks.Charts;
using MiniKube.Benchmarks.Store;

namespace MiniKube.Benchmarks.Api;

/// <summary>Our API server on our store and on etcd, next to a kube-apiserver if one is given. Each store has one member. The
/// servers are loaded in turns of a few seconds, because the speed of a shared machine changes from one minute to the next.</summary>
internal static class ApiBenchmark
{
    private const int StorePort = 21930;
    private const int ServerPort = 21990;

    /// <summary>Each item ends a turn, and contains what that turn has measured. All servers take the same number of turns.</summary>
    private delegate IAsyncEnumerable<ApiResult[]> Workload(ApiLoad load);

    public static async Task<int> RunAsync(ApiBenchmarkOptions options)
    {
        if (options.Ratios.Length > 0) WritablePath.RequireFile("ratios", options.Ratios);
        await PrintVersionsAsync(options);
        List<ApiColumn> columns = options.Peer.Length > 0 ? [new("peer on etcd", options.Peer, options.Etcd)] : [];
        columns.AddRange(from store in options.Stores
                         from build in options.Ours.Index()
                         let name = options.Ours.Count == 1 ? "ours" : $"build {build.Index + 1}"
                         select new ApiColumn($"{name} on {store}", build.Item, store == "etcd" ? options.Etcd : options.Store));
        columns.AddRange([.. columns.Where(c => options.Tracing && c.Store == options.Store)
            .Select(c => new ApiColumn($"{c.Title.Split(" on ")[0]}, traced", c.Program, c.Store) { IsTraced = true })]);
        return await Scratch.RunAsync(async folder =>
        {
            await MeasureAsync(columns, options with { Folder = folder });
            var table = new ApiTable(columns, options.Peer.Length > 0);
            foreach (var line in table.Lines()) Console.WriteLine(line);
            if (options.Ratios.Length > 0) RatioFile.Write(options.Ratios, table.Ratios);
        });
    }

    private static async Task PrintVersionsAsync(ApiBenchmarkOptions options)
    {
        List<(string Flag, string Path)> programs = [.. options.Ours.Select(path => ("apiserver", path))];
        if (options.Stores.Contains("mk-store")) programs.Add(("store", options.Store));
        foreach (var (flag, path) in programs)
            Console.WriteLine($"{flag,-10}{await ProgramVersion.OfAsync(flag, path)}, {ProgramForm.Of(path, flag)} ({path})");
        if (options.Peer.Length > 0) await ProgramVersion.PrintAsync("peer", options.Peer);
        if (options.Peer.Length > 0 || options.Stores.Contains("etcd")) await ProgramVersion.PrintAsync("etcd", options.Etcd);
    }

    /// <summary>Each workload gets new stores, because a faster server has created more pods by its end.</summary>
    private static async Task MeasureAsync(List<ApiColumn> columns, ApiBenchmarkOptions options)
    {
        if (options.HasAny("ready")) await MeasureInTurnsAsync(columns, options, GoWorkloads.OfStartsAsync);
        foreach (var (row, protobuf) in new[] { ("cold", true), ("cold-json", false) })
        {
            if (!options.HasAny(row)) continue;
            Workload creates = load => GoWorkloads.OfColdCreatesAsync(load, protobuf);
            // An unreported round lets the runtime optimize the code of this process.
            await MeasureInTurnsAsync([new("warm-up", columns[^1].Program, columns[^1].Store)], options, creates);
            for (var round = 0; round < options.Rounds; round++) await MeasureInTurnsAsync(columns, options, creates);
        }

        if (options.HasAny("first-list", "table", "list-protobuf", "list-gzip"))
            await MeasureInTurnsAsync(columns, options, GoWorkloads.OfListsAsync);
        if (options.HasAny("get", "list", "selector", "pages", "patch", "watch", "watch-protobuf", "create"))
            await MeasureInTurnsAsync(columns, options, load => new ApiWorkloads(load).OfPodsAsync());
        if (options.HasAny("crds")) await MeasureInTurnsAsync(columns, options, load => new ApiWorkloads(load).OfDefinitionsAsync());
    }

    private static async Task MeasureInTurnsAsync(List<ApiColumn> columns, ApiBenchmarkOptions options, Workload workload)
    {
        var runs = columns.Select((column, i) => OnNewStoreAsync(column, i, options, workload).GetAsyncEnumerator()).ToList();
        try
        {
            for (var i = 0; await runs[i].MoveNextAsync(); i = (i + 1) % runs.Count)
            {
                columns[i].Results.AddRange(runs[i].Current);
                foreach (var row in runs[i].Current)
                    await Console.Error.WriteLineAsync($"{DateTime.Now:T} {columns[i].Title}: {row.Name}: {row.Value:F1} {row.Unit}");
            }
        }
        finally
        {
            foreach (var run in runs) await run.DisposeAsync();
        }
    }

    private static async IAsyncEnumerable<ApiResult[]> OnNewStoreAsync(
        ApiColumn column, int index, ApiBenchmarkOptions options, Workload workload)
    {
        var folder = Directory.CreateDirectory(Path.Combine(options.Folder, Path.GetRandomFileName()));
        try
        {
            string[] Flags(string name) => column.IsTraced ? [$"--trace-file={folder.FullName}/{name}.jsonl"] : [];
            await using var store = await BenchmarkCluster.StartAsync(column.Store, folder.FullName, StorePort + (2 * index), members: 1,
                Flags("store"));
            await using var server = new MeasuredServer(column.Program, ServerPort + index, folder.FullName, store.Urls)
            {
                MoreFlags = Flags("apiserver"),
            };
            await foreach (var turn in workload(new ApiLoad(server, store, options)))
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
}
