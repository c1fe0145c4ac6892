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
        Owner = pod.ControllerRef is { Kind: "ReplicaSet" or "StatefulSet" or "ReplicationController" } owner
            ? $"{pod.Namespace}/{owner.Uid}"
            : null;
        IsTerminal = pod.IsTerminal || Metadata.DeletionGracePeriodSeconds == 0;
        IsPreempted = pod.IsBeingDeleted && pod.Condition("DisruptionTarget") is { Status: "True", Reason: PreemptionReason };
        StartTime = Status.StartTime?.Value ?? DateTimeOffset.MaxValue;
        Requests = ResourceAmounts.Of(PodResources.Requests(pod));
        NonZeroRequests = ResourceAmounts.Of(PodResources.Requests(pod, DefaultRequests));
        Limits = ResourceAmounts.Of(PodResources.SumOfLimits(pod));
        Ports = HostPort.Of(pod);
        Claims = PodClaim.Of(pod);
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

    /// <summary>The namespace and UID of the ReplicaSet, StatefulSet or ReplicationController, whose pods are alike.</summary>
    public string? Owner { get; }

    /// <summary>Whether the pod has ended, or is kept only by finalizers. Quotas do not count such pods either.</summary>
    public bool IsTerminal { get; }

    /// <summary>Whether the pod is ending because a scheduler evicted it for another.</summary>
    public bool IsPreempted { get; }

    /// <summary>The largest time if the pod has not started.</summary>
    public DateTimeOffset StartTime { get; }

    public ResourceAmounts Requests { get; }

    public ResourceAmounts NonZeroRequests { get; }

    /// <summary>Only for metrics.</summary>
    public ResourceAmounts Limits { get; }

    public IReadOnlyList<HostPort> Ports { get; }

    /// <summary>The persistent volume claims of the pod.</summary>
    public IReadOnlyList<PodClaim> Claims { get; }

    /// <summary>Whether the pod has affinity or anti-affinity to other pods. Always false for mirror pods, because a node could
    /// otherwise use one to block scheduling on all other nodes.</summary>
    public bool HasAffinity { get; }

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
