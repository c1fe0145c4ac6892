using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.Iptables;

/// <summary>The metric of the connections that this node has sent to each endpoint. The kernel counts them, because only the first packet
/// of a connection passes the table <c>nat</c>. The counters are read when somebody asks for metrics.</summary>
public sealed partial class EndpointConnections(ICommandRunner commands, MetricRegistry registry, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(500);

    private readonly Counter _connections = registry.Counter("mk_proxy_endpoint_connections_total",
        "Connections to Services that this node has sent to an endpoint.", "endpoint");

    private readonly Lock _gate = new();
    private IReadOnlyCollection<string> _endpoints = [];
    private bool _isReading;
    private DateTimeOffset _next;

    /// <summary>Reads the counters, unless that is being done or was just done. However often clients ask, this takes at most a tenth of
    /// the time.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var begin = time.GetUtcNow();
        lock (_gate)
        {
            if (_isReading || begin < _next) return;
            _isReading = true;
        }

        try
        {
            Show(await commands.RequireAsync("iptables-save", ["--counters", "-t", "nat"], null, cancellationToken));
        }
        catch (CommandException e)
        {
            log.CountersNotRead(e.Message);
        }
        finally
        {
            var pause = (time.GetUtcNow() - begin) * 10;
            lock (_gate) (_isReading, _next) = (false, begin + (pause > ShortestPause ? pause : ShortestPause));
        }
    }

    private void Show(string table)
    {
        var counts = EndpointRule().Matches(table).GroupBy(m => m.Groups["endpoint"].Value)
            .ToDictionary(g => g.Key, g => g.Sum(m => double.Parse(m.Groups["packets"].ValueSpan, CultureInfo.InvariantCulture)));
        foreach (var gone in _endpoints.Except(counts.Keys)) _connections.Remove(gone);
        foreach (var (endpoint, count) in counts) _connections.With(endpoint).Set(count);
        _endpoints = counts.Keys;
    }

    [GeneratedRegex(@"^\[(?<packets>\d+):\d+\] -A KUBE-SEP-.* -j DNAT --to-destination (?<endpoint>\S+)$", RegexOptions.Multiline)]
    private static partial Regex EndpointRule();
}
