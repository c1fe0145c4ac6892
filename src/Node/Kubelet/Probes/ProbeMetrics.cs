using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Node.Kubelet.Probes;

/// <summary>The metrics of <c>/metrics/probes</c>. The series of a pod outlast restarts of its containers. Safe for concurrent use.
/// </summary>
public sealed class ProbeMetrics
{
    /// <summary>Further probes of a pod are not counted. Each takes 17 series, and a pod can have hundreds of containers.</summary>
    public const int MaxProbesPerPod = 30;

    private static readonly string[] Labels = ["container", "namespace", "pod", "probe_type"];
    private static readonly double[] Buckets = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    private readonly Lock _gate = new();
    private readonly Dictionary<string, HashSet<(string Container, ProbeKind Kind)>> _probesByPod = new(StringComparer.Ordinal);
    private readonly MetricRegistry _registry = new(includeProcess: false);
    private readonly Counter _total;
    private readonly Histogram _duration;

    public ProbeMetrics()
    {
        _total = _registry.Counter("prober_probe_total", "Probes of a container, by result.", [.. Labels, "pod_uid", "result"]);
        _duration = _registry.Histogram("prober_probe_duration_seconds", "Duration of probes that have not failed.", Buckets, Labels);
    }

    public string Render() => _registry.Render();

    public void Record(ProbeTarget target, ProbeKind kind, ProbeVerdict verdict, TimeSpan duration)
    {
        var (pod, container) = (target.Pod, target.Container.Name);
        lock (_gate)
        {
            if (!_probesByPod.TryGetValue(pod.Uid, out var probes)) _probesByPod[pod.Uid] = probes = [];
            if (probes.Count < MaxProbesPerPod) probes.Add((container, kind));
            if (!probes.Contains((container, kind))) return;
        }
        var labels = LabelsOf(pod, container, kind);
        _total.With([.. labels, pod.Uid, ResultOf(verdict)]).Increment();
        if (verdict != ProbeVerdict.Failure) _duration.With(labels).Observe(duration.TotalSeconds);
    }

    /// <summary>The pod's probes must have stopped.</summary>
    public void Forget(Pod pod)
    {
        HashSet<(string Container, ProbeKind Kind)>? probes;
        lock (_gate) _probesByPod.Remove(pod.Uid, out probes);
        foreach (var labels in probes?.Select(p => LabelsOf(pod, p.Container, p.Kind)) ?? [])
        {
            _duration.Remove(labels);
            foreach (var verdict in Enum.GetValues<ProbeVerdict>()) _total.Remove([.. labels, pod.Uid, ResultOf(verdict)]);
        }
    }

    private static string[] LabelsOf(Pod pod, string container, ProbeKind kind) => [container, pod.Namespace, pod.Name, kind.ToString()];

    private static string ResultOf(ProbeVerdict verdict) => verdict switch
    {
        ProbeVerdict.Success => "successful",
        ProbeVerdict.Failure => "failed",
        _ => "unknown",
    };
}
