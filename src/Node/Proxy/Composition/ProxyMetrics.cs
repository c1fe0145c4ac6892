using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Node.Proxy.Composition;

/// <summary>The proxy's metrics, under kube-proxy's names.</summary>
public sealed class ProxyMetrics(MetricRegistry registry)
{
    private readonly Histogram _duration = registry.Histogram("kubeproxy_sync_proxy_rules_duration_seconds",
        "How long writing the rules took.",
        [.. MetricRegistry.LatencyBuckets.Union(MetricRegistry.ExponentialBuckets(0.001, 2, 15)).Order()]);
    private readonly Counter _failures = registry.Counter("kubeproxy_sync_proxy_rules_iptables_restore_failures_total",
        "Writes of rules that the kernel refused.");
    private readonly Gauge _ports = registry.Gauge("kubeproxy_sync_proxy_rules_service_ports", "Service ports that have rules.");
    private readonly Gauge _chains = registry.Gauge("kubeproxy_sync_proxy_rules_iptables_chains", "Chains held in the tables.");
    private ProgrammingLatency? _latency;

    /// <summary>Starts to measure how long changes of the slices take to reach the kernel.</summary>
    public void Watch(SharedInformer<EndpointSlice> slices, TimeProvider time)
    {
        var latency = _latency = new ProgrammingLatency(registry, time);
        slices.AddHandler(slice => latency.Changed(null, slice), latency.Changed);
    }

    public void RulesSynced(TimeSpan took, int ports, int chains)
    {
        _duration.Observe(took.TotalSeconds);
        _latency?.Written(took);
        _ports.Set(ports);
        _chains.Set(chains);
    }

    public void RulesFailed() => _failures.Increment();
}
