using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Node.Proxy.Composition;

/// <summary>Measures the time from the change of a pod or a Service, as its EndpointSlice states it, until the rules are written.</summary>
internal sealed class ProgrammingLatency(MetricRegistry registry, TimeProvider time)
{
    private const string TriggerTime = "endpoints.kubernetes.io/last-change-trigger-time";

    /// <summary>Bounds the memory while rules cannot be written.</summary>
    private const int MaxPending = 10_000;

    private readonly Histogram _duration = registry.Histogram("kubeproxy_network_programming_duration_seconds",
        "Time from the change of a pod or a Service until the rules were written.",
        [0.25, 0.5, .. Enumerable.Sequence(1, 59, 1), .. Enumerable.Sequence(60, 115, 5), .. Enumerable.Sequence(120, 300, 30)],
        "ip_family");

    private readonly DateTimeOffset _started = time.GetUtcNow();
    private readonly Lock _gate = new();
    private readonly Queue<(long Seen, DateTimeOffset Happened, string Family)> _pending = [];

    /// <summary>Changes from before the start of the proxy are ignored.</summary>
    public void Changed(EndpointSlice? old, EndpointSlice slice)
    {
        var text = slice.Annotations.GetValueOrDefault(TriggerTime);
        if (slice.AddressType == "FQDN" || text == old?.Annotations.GetValueOrDefault(TriggerTime)) return;
        if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var happened) || happened < _started) return;
        lock (_gate)
        {
            if (_pending.Count < MaxPending) _pending.Enqueue((time.GetTimestamp(), happened, slice.AddressType));
        }
    }

    /// <param name="took">The duration of the write. Changes that arrived meanwhile wait for the next.</param>
    public void Written(TimeSpan took)
    {
        lock (_gate)
        {
            while (_pending.TryPeek(out var change) && time.GetElapsedTime(change.Seen) >= took)
            {
                _pending.Dequeue();
                _duration.With(change.Family).Observe(Math.Max(0, (time.GetUtcNow() - change.Happened).TotalSeconds));
            }
        }
    }
}
