using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Api.Types.Nodes;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>What the copy lacks, and for which workloads that matters. Each answer is a reason not to judge, or null.</summary>
internal sealed record CopyGaps
{
    private static readonly string[] VolumeKinds = ["StorageClass", "CSINode", "CSIDriver"];

    /// <summary>The kinds that the cluster may have, and the copy lacks.</summary>
    public IReadOnlyList<string> Unread { get; init; } = [];

    /// <summary>The workloads whose pods have changed without a fault.</summary>
    public HashSet<string> Restless { get; init; } = [];

    private HashSet<string> RuntimeClasses { get; init; } = [];

    private HashSet<string> UnattachedDrivers { get; init; } = [];

    /// <summary>The workloads whose copied pods have more containers than their template. Pods that are made in the copy do not.</summary>
    private HashSet<string> Injected { get; init; } = [];

    private bool TracksCapacity { get; init; }

    private bool HasDevices { get; init; }

    private bool HasNodeAutoscaler { get; init; }

    /// <param name="copy">As it was loaded.</param>
    public static async Task<CopyGaps> ReadAsync(CopyStore store, Moment copy, CancellationToken cancellationToken) => new()
    {
        RuntimeClasses = [.. (await store.ListAsync<RuntimeClass>(cancellationToken)).Select(runtime => runtime.Name)],
        UnattachedDrivers =
            [.. (await store.ListAsync<CSIDriver>(cancellationToken)).Where(d => d.Spec?.AttachRequired == false).Select(d => d.Name)],
        Injected = [.. copy.Pods.Where(pod => Containers(pod.Spec) > Containers(TemplateOf(copy.OwnerOf(pod)))).Select(copy.WorkloadOf)],
        TracksCapacity = (await store.ListAsync<CSIDriver>(cancellationToken)).Exists(driver => driver.Spec?.StorageCapacity == true),
        HasDevices = (await store.ListAsync<ResourceSlice>(cancellationToken)).Count > 0
            && (await store.ListAsync<DeviceClass>(cancellationToken)).Count > 0
            && (await store.ListAsync<ResourceClaim>(cancellationToken)).Count > 0,
        HasNodeAutoscaler = copy.Nodes.Values.Any(node => node.Labels.ContainsKey("karpenter.sh/nodepool"))
            || copy.Pods.Exists(pod => pod.Name.Contains("cluster-autoscaler", StringComparison.Ordinal)),
    };

    /// <summary>Whether a volume must be attached to the node that uses it.</summary>
    public bool IsAttached(PersistentVolume volume) => volume.Spec is { } spec && (spec.Csi is { } csi
        ? !UnattachedDrivers.Contains(csi.Driver)
        : spec is { Local: null, HostPath: null, Nfs: null });

    /// <summary>Why nothing that the copy shows of a workload can be trusted.</summary>
    public string? Hiding(string workload, List<Pod> pods, Moment copy) => Restless.Contains(workload)
        ? "Its pods change in the copy even without a fault"
        : pods.Select(pod => Hiding(pod, copy)).FirstOrDefault(gap => gap is not null);

    /// <summary>Why this verdict could be wrong in the real cluster.</summary>
    /// <param name="touched">The pods that the fault has hit.</param>
    public string? Doubting(WorkloadVerdict verdict, RehearsalFault fault, List<Pod> touched, List<Pod> replacements)
    {
        if (verdict.Weakness == Weaknesses.NoRoom && HasNodeAutoscaler)
            return "It needs a new node, and the copy lacks the node autoscaler";
        if (replacements.Exists(pod => pod.Spec?.SchedulingGates is { Count: > 0 }))
            return "Nothing in the copy opens its scheduling gates";
        if (verdict.Harm != Harm.Unharmed && verdict is not { Harm: Harm.Outage, After: > 0 }) return null;
        if (TracksCapacity && replacements.Exists(pod => pod.Spec?.Volumes?.Any(volume => volume.Ephemeral is not null) == true))
            return "It needs a new volume, and the copy lacks the capacity of the storage";
        string[] needed =
        [
            "ResourceQuota", "LimitRange", .. fault.IsDrain ? ["PodDisruptionBudget"] : Array.Empty<string>(),
            .. touched.Exists(pod => PodClaim.Of(pod).Count > 0) ? VolumeKinds : [],
            .. touched.Exists(SelectsNamespaces) ? ["Namespace"] : Array.Empty<string>(),
        ];
        if (needed.Intersect(Unread, StringComparer.Ordinal).FirstOrDefault() is { } kind) return $"The copy lacks the kind {kind}";
        var shapes = replacements.Select(ShapeOf).ToHashSet(StringComparer.Ordinal);
        return Injected.Contains(verdict.Workload) || (shapes.Count > 0 && !shapes.IsSupersetOf(touched.Select(ShapeOf)))
            ? "Its pods differ from their template, so a webhook or an autoscaler may change new ones too"
            : null;
    }

    private static int? Containers(PodSpec? spec) => spec?.Containers?.Count + (spec?.InitContainers?.Count ?? 0);

    private static PodSpec? TemplateOf(IKubeObject? owner) => (owner switch
    {
        ReplicaSet set => set.Spec?.Template,
        StatefulSet set => set.Spec?.Template,
        ReplicationController set => set.Spec?.Template,
        Job job => job.Spec?.Template,
        _ => null,
    })?.Spec;

    private static bool SelectsNamespaces(Pod pod) =>
        (pod.Spec?.Affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [])
        .Concat(pod.Spec?.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [])
        .Any(term => term.NamespaceSelector is not null);

    /// <summary>What decides where a pod fits.</summary>
    private static string ShapeOf(Pod pod) => string.Join(' ', (IEnumerable<object?>)
    [
        .. PodResources.Requests(pod).OrderBy(r => r.Key, StringComparer.Ordinal).Select(r => $"{r.Key}={r.Value.Canonical()}"),
        pod.Spec!.Priority ?? 0, pod.Spec.NodeSelector?.Count ?? 0, pod.Spec.TopologySpreadConstraints?.Count ?? 0,
        pod.Spec.Affinity is { NodeAffinity: not null }, pod.Spec.Affinity is { PodAffinity: not null },
        pod.Spec.Affinity is { PodAntiAffinity: not null },
        pod.Spec.Tolerations?.Count(toleration => toleration.Key is not (Taints.NotReady or Taints.Unreachable)) ?? 0,
    ]);

    private string? Hiding(Pod pod, Moment copy)
    {
        if (pod.ControllerRef is not { } owner) return null;
        if (copy.LacksController(pod)) return $"The copy lacks what controls its pods, {owner.Kind} {owner.Name}";
        if (pod.Annotations.GetValueOrDefault(Takeover.Scheduler) is { } scheduler) return $"The copy lacks its scheduler, {scheduler}";
        if (pod.Spec?.RuntimeClassName is { Length: > 0 } runtime && !RuntimeClasses.Contains(runtime))
            return $"The copy lacks its RuntimeClass, {runtime}";
        if (pod.Spec?.ResourceClaims is { Count: > 0 } && !HasDevices) return "The copy lacks its devices";
        return copy.LacksVolume(pod) ? "The copy lacks its claims or volumes" : null;
    }
}
