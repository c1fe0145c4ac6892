using System.Globalization;
using MiniKube.Benchmarks.Store;

namespace MiniKube.Benchmarks.Api;

/// <summary>Our API server on our store and on Debian's etcd, next to a kube-apiserver if one is given. Each store has one member.
/// </summary>
internal static class ApiBenchmark
{
    private const int StorePort = 21960;

    public static async Task<int> RunAsync(string[] args)
    {
        var values = args.Chunk(2).Where(a => a.Length == 2).ToDictionary(a => a[0], a => a[1]);
        var bundle = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", "bundle"));
        var ours = values.GetValueOrDefault("--apiserver", $"{bundle}/mk-apiserver");
        var duration = TimeSpan.FromSeconds(double.Parse(values.GetValueOrDefault("--seconds", "4"), CultureInfo.InvariantCulture));
        List<(string Title, List<ApiResult> Results)> columns = [];
        if (values.TryGetValue("--peer", out var peer)) columns.Add(("peer on etcd", await MeasureAsync(peer, "etcd", duration)));
        columns.Add(("ours on etcd", await MeasureAsync(ours, "etcd", duration)));
        columns.Add(("ours on mk-store", await MeasureAsync(ours, $"{bundle}/mk-store", duration)));

        Line("", columns.Select(c => c.Title).Append("last to first"));
        foreach (var (row, first) in columns[0].Results.Index())
        {
            var ratio = columns[^1].Results[row].Value / first.Value;
            var better = string.Create(CultureInfo.InvariantCulture, $"{(first.Unit == "/s" ? ratio : 1 / ratio):F1}x");
            Line(first.Name, columns.Select(c => Text(c.Results[row])).Append(better));
        }

        return 0;
    }

    private static async Task<List<ApiResult>> MeasureAsync(string program, string storeProgram, TimeSpan duration)
    {
        await Console.Error.WriteLineAsync($"measuring {Path.GetFileName(program)} on {Path.GetFileName(storeProgram)}");
        var folder = Directory.CreateTempSubdirectory("mk-bench-");
        try
        {
            await using var store = await BenchmarkCluster.StartAsync(storeProgram, folder.FullName, StorePort, members: 1);
            await using var server = new MeasuredServer(program, folder.FullName, store.Urls);
            return await new ApiWorkloads(server, duration).RunAsync().ToListAsync();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string Text(ApiResult result) =>
        $"{result.Value.ToString(result.Value < 100 ? "F1" : "F0", CultureInfo.InvariantCulture)} {result.Unit}";

    private static void Line(string name, IEnumerable<string> cells) =>
        Console.WriteLine(name.PadRight(36) + string.Concat(cells.Select(c => c.PadLeft(18))));
}
