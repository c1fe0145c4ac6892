using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Storage;
using MiniKube.Testing.Host.Simulation;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Hands single objects of another cluster to our scheduler and our simulated nodes.</summary>
internal static class ObjectAdapter
{
    public const string KeepRunning = SimulatorKeys.Prefix + "keep-running", NeverReady = SimulatorKeys.Prefix + "never-ready";

    /// <summary>The annotation of a pod that names its real scheduler.</summary>
    public const string Scheduler = Prefix + "scheduler";

    /// <summary>The annotation of a pod that says how many seconds it took to become ready in the real cluster.</summary>
    public const string StartSeconds = Prefix + "start-seconds";

    /// <summary>The annotation of a pod that was made from an earlier template of its StatefulSet.</summary>
    public const string Outdated = Prefix + "outdated";

    /// <summary>The annotation of such a pod if its replacement gets the newest template.</summary>
    public const string ReplacedByUpdate = Prefix + "replaced-by-update";

    /// <summary>The annotation of a budget whose <c>maxUnavailable</c> the copy has turned into a <c>minAvailable</c>.</summary>
    public const string Counted = Prefix + "counted";

    public const string Prefix = "rehearsal.mk.dev/";

    /// <summary>Takes the place of a support bundle's mask, and is valid in a label.</summary>
    public const string Hidden = "hidden";

    private const string DefaultScheduler = "default-scheduler";

    private static readonly string[] Pressures = [Taints.DiskPressure, Taints.MemoryPressure, Taints.PidPressure];

    public static bool IsDead(KubeNode node) => node.Annotations.ContainsKey(SimulatorKeys.Dead);

    public static KubeNode Killed(KubeNode node) => node with { Metadata = Marked(node.Metadata!, SimulatorKeys.Dead) };

    /// <summary>A simulated node offers its whole capacity, and reports no pressure. So the taints of a pressure get other keys.</summary>
    public static KubeNode Node(KubeNode node, string address)
    {
        var status = node.Status ?? new();
        var taints = node.Spec?.Taints?.Select(t => Pressures.Contains(t.Key) ? t with { Key = Prefix + t.Key.Split('/')[1] } : t);
        var labels = With(node.Labels, SimulatorKeys.Pool, ClusterSimulation.Pool);
        if (labels.GetValueOrDefault(WellKnownLabels.Hostname) == Hidden) labels[WellKnownLabels.Hostname] = node.Name;
        var simulated = node with
        {
            Metadata = node.Metadata! with { Labels = labels },
            Spec = (node.Spec ?? new()) with { Taints = taints?.ToList(), PodCIDR = null, PodCIDRs = null },
            Status = status with
            {
                Capacity = status.Allocatable ?? status.Capacity,
                Addresses = [new() { Type = "InternalIP", Address = address }],
            },
        };
        return node.IsReady ? simulated : Killed(simulated);
    }

    /// <summary>A pod that was not ready stays so. Its addresses belong to another network.</summary>
    public static Pod Pod(Pod pod)
    {
        var (metadata, spec) = Adapt(pod.Metadata!, pod.Spec!);
        var status = (pod.Status ?? new()) with { PodIP = null, PodIPs = null, HostIP = null, HostIPs = null };
        var annotations = With(metadata.Annotations, KeepRunning, "true");
        if (spec.NodeName is { Length: > 0 } && !pod.IsReady) annotations[NeverReady] = "true";
        var scheduled = pod.Condition("PodScheduled")?.LastTransitionTime ?? pod.Status?.StartTime;
        var startTime = pod.Condition("Ready")?.LastTransitionTime?.Value - scheduled?.Value;
        if (pod.IsReady && startTime is { } time) annotations[StartSeconds] = FormattableString.Invariant($"{time.TotalSeconds:0}");
        return pod with { Metadata = metadata with { Annotations = annotations }, Spec = spec, Status = status };
    }

    public static ObjectMeta Marked(ObjectMeta metadata, string annotation) =>
        metadata with { Annotations = With(metadata.Annotations, annotation, "true") };

    /// <summary>A new pod that differs from this one only in its name and its node.</summary>
    public static Pod Like(Pod pod) => new()
    {
        ApiVersion = "v1",
        Kind = "Pod",
        Metadata = new()
        {
            Namespace = pod.Namespace,
            GenerateName = pod.Name[..Math.Min(pod.Name.Length, 50)] + "-",
            Labels = pod.Labels,
            Annotations = pod.Annotations,
            OwnerReferences = pod.Metadata!.OwnerReferences,
        },
        Spec = pod.Spec! with { NodeName = null, Priority = null, PreemptionPolicy = null, ReadinessGates = null },
    };

    public static PodTemplateSpec Template(PodTemplateSpec? template)
    {
        var (metadata, spec) = Adapt(template?.Metadata ?? new(), template?.Spec ?? new() { Containers = [] });
        return new() { Metadata = metadata, Spec = spec };
    }

    public static StorageClass Class(StorageClass copied) =>
        copied.Provisioner == "kubernetes.io/no-provisioner" ? copied : copied with { Provisioner = VolumePlan.Provisioner };

    /// <summary>Only the selector is needed, and the addresses belong to another network.</summary>
    public static Service Service(Service copied) => copied with
    {
        Metadata = copied.Metadata! with { Finalizers = null },
        Spec = new() { Type = "ClusterIP", ClusterIP = "None", ClusterIPs = ["None"], Selector = copied.Spec?.Selector },
        Status = null,
    };

    public static Dictionary<string, string> With(IReadOnlyDictionary<string, string>? map, string key, string value) =>
        new(map ?? new Dictionary<string, string>(StringComparer.Ordinal), StringComparer.Ordinal) { [key] = value };

    /// <summary>Nothing in the copy would open a readiness gate, and a deadline may have passed since the dump was made.</summary>
    private static (ObjectMeta, PodSpec) Adapt(ObjectMeta metadata, PodSpec spec) =>
    (
        spec.SchedulerName is { Length: > 0 } name and not DefaultScheduler
            ? metadata with { Annotations = With(metadata.Annotations, Scheduler, name) }
            : metadata,
        spec with { SchedulerName = DefaultScheduler, ReadinessGates = null, ActiveDeadlineSeconds = null }
    );
}
