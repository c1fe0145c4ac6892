using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests.Monitoring;

/// <summary>Debian's Prometheus, which scrapes the shared cluster with the configuration of <c>deploy/alerts</c>.</summary>
internal sealed class Prometheus : IAsyncDisposable
{
    public static readonly string Folder = $"{LocalClusterFixture.Root}/deploy/alerts";

    private const string Address = "127.0.0.1:19090";

    private readonly string _data = Directory.CreateTempSubdirectory("mk-prometheus").FullName;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly Process _process;

    public Prometheus()
    {
        File.WriteAllText($"{_data}/prometheus.yaml", File.ReadAllText($"{Folder}/prometheus.yaml")
            .Replace("/var/lib/mk", LocalClusterFixture.Paths.Root, StringComparison.Ordinal)
            .Replace("rules.yaml", $"{Folder}/rules.yaml", StringComparison.Ordinal)
            .Replace("15s", "4s", StringComparison.Ordinal));
        _process = Process.Start("prometheus",
            [$"--config.file={_data}/prometheus.yaml", $"--storage.tsdb.path={_data}", $"--web.listen-address={Address}",
                "--log.level=error"]);
    }

    /// <summary>Null while Prometheus starts.</summary>
    public async Task<JsonNode?> GetAsync(string path)
    {
        try
        {
            return JsonNode.Parse(await _http.GetStringAsync(new Uri($"http://{Address}/api/v1/{path}")))!["data"];
        }
        catch (HttpRequestException e) when (e.StatusCode is null or System.Net.HttpStatusCode.ServiceUnavailable)
        {
            return null;
        }
    }

    /// <summary>Null unless the result is exactly one series.</summary>
    public async Task<double?> QueryAsync(string query) =>
        (await GetAsync($"query?query={Uri.EscapeDataString(query)}"))?["result"] is JsonArray and [{ } series]
            ? double.Parse((string)series["value"]![1]!, CultureInfo.InvariantCulture)
            : null;

    /// <summary>Waits until each query has had a result in its range. On a busy machine, not all scrapes succeed at once.</summary>
    public Task UntilAsync(string what, params IEnumerable<(string Query, double Min, double Max)> expected)
    {
        var open = expected.ToList();
        return Shell.UntilAsync(what, async () =>
        {
            List<string> seen = [];
            foreach (var entry in open.ToArray())
            {
                var value = await QueryAsync(entry.Query);
                if (value >= entry.Min && value <= entry.Max) open.Remove(entry);
                else seen.Add($"{entry}: {value}");
            }
            return (open.Count == 0, string.Join('\n', seen));
        });
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _http.Dispose();
        Directory.Delete(_data, recursive: true);
    }
}
