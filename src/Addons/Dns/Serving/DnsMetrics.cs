using System.Collections.Concurrent;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Addons.Dns.Serving;

/// <summary>The metrics of CoreDNS, so that its dashboards and alerts work.</summary>
public sealed class DnsMetrics
{
    private const string View = "";
    private static readonly double[] Buckets =
        [0.00025, 0.0005, 0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064, 0.128, 0.256, 0.512, 1.024, 2.048, 4.096, 8.192];

    private static readonly double[] SizeBuckets = [0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16000, 32000, 48000, 64000];

    private readonly ConcurrentDictionary<Labels, Series> _series = new();
    private readonly MetricRegistry _registry;
    private readonly string _server;
    private readonly Counter _requests;
    private readonly Counter _responses;
    private readonly Histogram _duration;
    private readonly Counter _signed;
    private readonly Histogram _requestSize;
    private readonly Histogram _responseSize;

    public DnsMetrics(MetricRegistry registry, int port)
    {
        (_registry, _server) = (registry, $"dns://:{port}");
        _requests = registry.Counter("coredns_dns_requests_total", "Counter of DNS requests made per zone, protocol and family.",
            "server", "zone", "view", "proto", "family", "type");
        _responses = registry.Counter("coredns_dns_responses_total", "Counter of response status codes.",
            "server", "zone", "view", "rcode", "plugin");
        _duration = registry.Histogram("coredns_dns_request_duration_seconds",
            "Histogram of the time (in seconds) each request took per zone.", Buckets, "server", "zone", "view");
        _signed = registry.Counter("coredns_dns_do_requests_total", "Requests that ask for DNSSEC records.", "server", "zone", "view");
        _requestSize = registry.Histogram("coredns_dns_request_size_bytes", "The size of requests.", SizeBuckets,
            "server", "zone", "view", "proto");
        _responseSize = registry.Histogram("coredns_dns_response_size_bytes", "The size of responses.", SizeBuckets,
            "server", "zone", "view", "proto");
    }

    public void Observe(Forwarder forwarder)
    {
        foreach (var (type, isDenial) in new[] { ("success", false), ("denial", true) })
        {
            _registry.Observe("coredns_cache_hits_total", "The count of cache hits.", "type", type,
                () => forwarder.Counts.Lookups(isHit: true, isDenial));
            _registry.Observe("coredns_cache_misses_total", "The count of cache misses.", "type", type,
                () => forwarder.Counts.Lookups(isHit: false, isDenial));
        }

        _registry.Observe("coredns_cache_entries", "The number of elements in the cache.", () => forwarder.CachedResponses);
        _registry.Observe("coredns_forward_max_concurrent_rejects_total",
            "Counter of the number of queries rejected because the concurrent queries were at maximum.", () => forwarder.Counts.Rejected);
    }

    /// <param name="source">The zone, and the plugin of CoreDNS that would have answered.</param>
    public void Answered((string Zone, string Plugin) source, bool isUdp, Query query, int querySize, byte[] response, TimeSpan duration)
    {
        var type = Enum.IsDefined(query.Type) ? query.Type : RecordType.None;
        var series = _series.GetOrAdd(new(source.Zone, source.Plugin, isUdp ? "udp" : "tcp", type, ResponseReader.Code(response)), Find);
        if (query.WantsSignatures) series.Signed.Increment();
        series.RequestSize.Observe(querySize);
        series.ResponseSize.Observe(response.Length);
        series.Requests.Increment();
        series.Responses.Increment();
        series.Duration.Observe(duration.TotalSeconds);
    }

    private Series Find(Labels of) => new(
        _requests.With(_server, of.Zone, View, of.Protocol, "1", of.Type == RecordType.None ? "other" : of.Type.ToString()),
        _responses.With(_server, of.Zone, View, of.Code.ToString().ToUpperInvariant(), of.Plugin),
        _duration.With(_server, of.Zone, View),
        _signed.With(_server, of.Zone, View),
        _requestSize.With(_server, of.Zone, View, of.Protocol),
        _responseSize.With(_server, of.Zone, View, of.Protocol));

    private readonly record struct Labels(string Zone, string Plugin, string Protocol, RecordType Type, ResponseCode Code);

    /// <summary>What a query changes. Finding it by its labels takes longer than answering the query.</summary>
    private sealed record Series(MetricValue Requests, MetricValue Responses, HistogramSeries Duration, MetricValue Signed,
        HistogramSeries RequestSize, HistogramSeries ResponseSize);
}
