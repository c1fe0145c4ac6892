using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.Nftables;

namespace MiniKube.Node.Proxy.Composition;

/// <summary>The metric of the connections that this node has sent to each endpoint. The kernel counts them, because only the first packet
/// of a connection passes the table <c>nat</c>. The counters are read when somebody asks for metrics.</summary>
public sealed partial class EndpointConnections(ProxyOptions options, ICommandRunner commands, MetricRegistry registry, TimeProvider time,
    ILogger log)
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
        var begin = time.GetSteadyNow();
        lock (_gate)
        {
            if (_isReading || begin < _next) return;
            _isReading = true;
        }

        try
        {
            Show(string.Concat(await Task.WhenAll(options.Families.Select(f => ListAsync(f, cancellationToken)))));
        }
        catch (CommandException e)
        {
            log.CountersNotRead(e.Message);
        }
        finally
        {
            var pause = (time.GetSteadyNow() - begin) * 10;
            lock (_gate) (_isReading, _next) = (false, begin + (pause > ShortestPause ? pause : ShortestPause));
        }
    }

    private Task<string> ListAsync(IpFamily family, CancellationToken cancellationToken) => options.UsesNftables
        ? commands.RequireAsync("nft", ["--terse", "list table " + NftRules.TableOf(family)], null, cancellationToken)
        : commands.RequireAsync(ProcessIptables.ProgramOf(family) + "-save", ["--counters", "-t", "nat"], null, cancellationToken);

    private void Show(string table)
    {
        var counts = EndpointRule().Matches(table).GroupBy(m => m.Groups["endpoint"].Value)
            .ToDictionary(g => g.Key, g => g.Sum(m => double.Parse(m.Groups["packets"].ValueSpan, CultureInfo.InvariantCulture)));
        foreach (var gone in _endpoints.Except(counts.Keys)) _connections.Remove(gone);
        foreach (var (endpoint, count) in counts) _connections.With(endpoint).Set(count);
        _endpoints = counts.Keys;
    }

    [GeneratedRegex(@"^\[(?<packets>\d+):\d+\] -A KUBE-SEP-.* -j DNAT --to-destination (?<endpoint>\S+)$"
        + @"|counter packets (?<packets>\d+) bytes \d+ dnat to (?<endpoint>\S+)$", RegexOptions.Multiline)]
    private static partial Regex EndpointRule();
}
