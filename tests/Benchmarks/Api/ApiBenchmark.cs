using System.Globalization;
using MiniKube.Benchmarks.Store;

namespace MiniKube.Benchmarks.Api;

/// <summary>Our API server on our store and on Debian's etcd, next to a kube-apiserver if one is given. Each store has one member.
/// </summary>
internal static class ApiBenchmark
{
    private const int StorePort = 21960;

    public static async Task<int> RunAsync(ApiBenchmarkOptions options)
    {
        List<(string Title, List<ApiResult> Results)> columns = [];
        if (options.Peer is { } peer) columns.Add(("peer on etcd", await MeasureAsync(peer, "etcd", options)));
        foreach (var store in options.Stores)
        {
            var storeProgram = store == "etcd" ? store : $"{options.Bundle}/{store}";
            columns.Add(($"ours on {store}", await MeasureAsync(options.Ours, storeProgram, options)));
        }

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

    /// <summary>The definitions get a store of their own, because a faster server has created more pods by then.</summary>
    private static async Task<List<ApiResult>> MeasureAsync(string program, string storeProgram, ApiBenchmarkOptions options)
    {
        await Console.Error.WriteLineAsync($"measuring {Path.GetFileName(program)} on {Path.GetFileName(storeProgram)}");
        List<ApiResult> results = [];
        if (options.Rows is not ["crds"]) results.AddRange(await OnNewStoreAsync(program, storeProgram, options, w => w.OfPodsAsync()));
        if (options.Rows.Contains("crds"))
            results.AddRange(await OnNewStoreAsync(program, storeProgram, options, w => w.OfDefinitionsAsync()));
        return results;
    }

    private static async Task<List<ApiResult>> OnNewStoreAsync(
        string program, string storeProgram, ApiBenchmarkOptions options, Func<ApiWorkloads, IAsyncEnumerable<ApiResult>> rows)
    {
        var folder = Directory.CreateTempSubdirectory("mk-bench-");
        try
        {
            await using var store = await BenchmarkCluster.StartAsync(storeProgram, folder.FullName, StorePort, members: 1);
            await using var server = new MeasuredServer(program, folder.FullName, store.Urls);
            return await rows(new ApiWorkloads(server, store, options)).ToListAsync();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string Text(ApiResult result) =>
        $"{result.Value.ToString(result.Value < 100 ? "F1" : "F0", CultureInfo.InvariantCulture)} {result.Unit}";

    private static void Line(string name, IEnumerable<string> cells) =>
        Console.WriteLine(name.PadRight(36) + string.Concat(cells.Select(c => c.PadLeft(22))));
}
