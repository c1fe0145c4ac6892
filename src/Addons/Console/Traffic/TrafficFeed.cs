using System.Globalization;
using System.Text;
using System.Text.Json;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Addons.Console.Traffic;

/// <summary>Shows how many connections per second each endpoint of a Service gets, from whichever client. The proxies report what the
/// kernels of their nodes have counted.</summary>
internal sealed class TrafficFeed(ObjectFeed objects, ClusterFeed cluster, OpenPages pages, TimeProvider time)
{
    private const string Series = "mk_proxy_endpoint_connections_total{endpoint=\"";
    private const int MetricsPort = 10249;
    private const int MaxResponse = 4 * 1024 * 1024;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = Interval,
            ConnectCallback = HttpConnections.ConnectAsync,
        })
        {
            Timeout = Interval,
            MaxResponseContentBufferSize = MaxResponse,
        };
        using var timer = new PeriodicTimer(Interval, time);
        var (before, beforeAt) = (new Dictionary<(string, string), double>(), time.GetTimestamp());
        do
        {
            var (view, at) = (objects.Latest, time.GetTimestamp());
            var shown = view.Services.SelectMany(s => s.Endpoints).SelectMany(e => e.Addresses).ToHashSet();
            var counts = cluster.Connections is { } reported ? [reported] : await Task.WhenAll(view.Nodes.Where(n => n.Address.Length > 0)
                .Select(async n => Counts(n.Name, await ReadAsync(http, n.Address, cancellationToken))));
            var now = counts.SelectMany(c => c).Where(c => shown.Contains(c.Key.Endpoint)).ToDictionary();
            var rates = Rates(before, now, time.GetElapsedTime(beforeAt, at));
            pages.Show(OpenPages.TrafficName, JsonSerializer.Serialize(rates, TrafficJson.Default.DictionaryStringDouble));
            (before, beforeAt) = (now, at);
        }
        while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    internal static Dictionary<(string Node, string Endpoint), double> Counts(string node, string metrics)
    {
        Dictionary<(string, string), double> counts = [];
        foreach (var line in metrics.Split('\n').Where(l => l.StartsWith(Series, StringComparison.Ordinal)))
        {
            if (line[Series.Length..].Split("\"} ") is [var endpoint, var value]
                && ulong.TryParse(value, CultureInfo.InvariantCulture, out var count)) counts[(node, endpoint)] = count;
        }

        return counts;
    }

    /// <summary>By endpoint. A counter that is new, or has begun anew with its rule, says nothing about the interval.</summary>
    internal static Dictionary<string, double> Rates(Dictionary<(string, string), double> before,
        Dictionary<(string Node, string Endpoint), double> now, TimeSpan interval) => now
        .Where(c => before.TryGetValue(c.Key, out var old) && c.Value >= old)
        .GroupBy(c => c.Key.Endpoint)
        .ToDictionary(g => g.Key, g => g.Sum(c => c.Value - before[c.Key]) / interval.TotalSeconds);

    /// <summary>Empty if the proxy does not respond.</summary>
    internal static async Task<string> ReadAsync(HttpClient http, string address, CancellationToken cancellationToken)
    {
        try
        {
            // GetStringAsync would throw if the node named an unknown charset.
            var url = new UriBuilder("http", address, MetricsPort, "/metrics").Uri;
            return Encoding.UTF8.GetString(await http.GetByteArrayAsync(url, cancellationToken));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return "";
        }
    }
}
