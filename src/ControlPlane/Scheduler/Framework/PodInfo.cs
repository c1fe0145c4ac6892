using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>A pod as the scheduler keeps it. A pod that waits for a node is complete, apart from <see cref="NeededFields"/>. Of the many
/// pods that have a node, only what matters to other pods is kept.</summary>
public sealed class PodInfo : IKubeObject
{
    /// <summary>The reason in the condition of pods that a scheduler evicts for others.</summary>
    public const string PreemptionReason = "PreemptionByScheduler";

    /// <summary>Counted for containers that request nothing when nodes are compared, so that they are spread, too.</summary>
    private static readonly Dictionary<string, Quantity> DefaultRequests = new()
    {
        [ResourceAmounts.Cpu] = new("100m"),
        [ResourceAmounts.MemoryName] = new("200Mi"),
    };

    private static readonly PodSpec NoSpec = new();
    private static readonly PodStatus NoStatus = new();

    private PodInfo(Pod pod, bool isWhole = false)
    {
        (Metadata, Spec, Status) = (pod.Metadata ?? new ObjectMeta(), pod.Spec ?? NoSpec, pod.Status ?? NoStatus);
        Key = pod.Key;
        NodeName = string.IsNullOrEmpty(Spec.NodeName) ? null : Spec.NodeName;
        SchedulerName = Spec.SchedulerName ?? Profile.DefaultName;
        Priority = Spec.Priority ?? 0;
        IsTerminal = pod.IsTerminal || Metadata.DeletionGracePeriodSeconds == 0;
        IsPreempted = pod.IsBeingDeleted && pod.Condition("DisruptionTarget") is { Status: "True", Reason: PreemptionReason };
        StartTime = Status.StartTime?.Value ?? DateTimeOffset.MaxValue;
        Requests = ResourceAmounts.Of(PodResources.Requests(pod));
        NonZeroRequests = ResourceAmounts.Of(PodResources.Requests(pod, DefaultsFor(pod)));
        Limits = ResourceAmounts.Of(PodResources.SumOfLimits(pod));
        Ports = HostPort.Of(pod);
        Claims = PodClaim.Of(pod);
        Disks = Spec.Volumes?.Any(IsDisk) == true ? [.. Spec.Volumes.Where(IsDisk)] : Array.Empty<Volume>();
        HasAffinity = Spec.Affinity is { } affinity && (affinity.PodAffinity is not null || affinity.PodAntiAffinity is not null)
            && !pod.Annotations.ContainsKey(MirrorPod.Annotation);
        if (isWhole && !IsTerminal) return;
        if (NodeName is not null || IsTerminal) (Metadata, Spec, Status) = (Shorten(Metadata), Shorten(Spec), NoStatus);
    }

    public string ApiVersion => "v1";

    public string Kind => "Pod";

    public ObjectMeta Metadata { get; }

    /// <summary>If the pod has a node, this has no more than affinity and anti-affinity to other pods.</summary>
    public PodSpec Spec { get; }

    /// <summary>Empty if the pod has a node.</summary>
    public PodStatus Status { get; }

    public string Key { get; }

    public string Uid => Metadata.Uid ?? "";

    /// <summary>Null if the pod has no node yet.</summary>
    public string? NodeName { get; }

    public string SchedulerName { get; }

    public int Priority { get; }

    /// <summary>Whether the pod has ended, or is kept only by finalizers. Unlike Kubernetes, the latter takes no room on its node,
    /// because quotas do not count it either.</summary>
    public bool IsTerminal { get; }

    /// <summary>Whether the pod is ending because a scheduler evicted it for another.</summary>
    public bool IsPreempted { get; }

    /// <summary>The largest time if the pod has not started.</summary>
    public DateTimeOffset StartTime { get; }

    public ResourceAmounts Requests { get; }

    public ResourceAmounts NonZeroRequests { get; }

    /// <summary>What NodeResourcesFit scores a waiting pod by. As in Kubernetes, requests at the level of the pod do not count.</summary>
    public ResourceAmounts ScoredRequests => Spec.Resources is null ? NonZeroRequests : OfContainers.Value;

    /// <summary>Only for metrics.</summary>
    public ResourceAmounts Limits { get; }

    public IReadOnlyList<HostPort> Ports { get; }

    /// <summary>The persistent volume claims of the pod.</summary>
    public IReadOnlyList<PodClaim> Claims { get; }

    /// <summary>The volumes that name a disk without a claim.</summary>
    public IReadOnlyList<Volume> Disks { get; }

    public bool HasStorage => Claims.Count > 0 || Disks.Count > 0;

    /// <summary>Whether the pod has affinity or anti-affinity to other pods. Always false for mirror pods, because a node could
    /// otherwise use one to block scheduling on all other nodes.</summary>
    public bool HasAffinity { get; }

    private StrongBox<ResourceAmounts> OfContainers =>
        field ??= new(ResourceAmounts.Of(PodResources.Requests(new Pod { Spec = Spec with { Resources = null } }, DefaultRequests)));

    public bool Uses(PersistentVolumeClaim claim)
    {
        if (Claims.Count == 0 || claim.Metadata?.Namespace != Metadata.Namespace) return false;
        foreach (var own in Claims)
        {
            if (own.Name == claim.Metadata?.Name) return true;
        }

        return false;
    }

    /// <exception cref="FormatException">A quantity of the pod is invalid.</exception>
    public static PodInfo Of(Pod pod) => new(pod);

    /// <summary>Keeps all of the pod even if it has a node, for extenders that get the victims of a preemption.</summary>
    public static PodInfo Whole(Pod pod) => new(pod, isWhole: true);

    private static bool IsDisk(Volume volume) => volume is { AwsElasticBlockStore: not null } or { GcePersistentDisk: not null }
        or { AzureDisk: not null } or { Cinder: not null } or { PortworxVolume: not null } or { Iscsi: not null } or { Rbd: not null };

    /// <summary>A pod with requests of its own only gets the defaults of resources that it does not request at all.</summary>
    private static Dictionary<string, Quantity> DefaultsFor(Pod pod) => pod.Spec?.Resources?.Requests is { Count: > 0 }
        ? DefaultRequests.ExceptBy(PodResources.Requests(pod).Keys, request => request.Key).ToDictionary()
        : DefaultRequests;

    private static ObjectMeta Shorten(ObjectMeta metadata) => new()
    {
        Name = metadata.Name,
        Namespace = metadata.Namespace,
        Uid = metadata.Uid,
        ResourceVersion = metadata.ResourceVersion,
        DeletionTimestamp = metadata.DeletionTimestamp,
        Labels = metadata.Labels is { } labels ? SharedValues.Dictionary(labels) : null,
    };

    private PodSpec Shorten(PodSpec spec) =>
        HasAffinity ? new PodSpec { Affinity = spec.Affinity! with { NodeAffinity = null } } : NoSpec;
}
