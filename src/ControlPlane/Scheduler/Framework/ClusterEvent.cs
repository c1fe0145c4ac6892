using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Changes of the cluster that may make a waiting pod schedulable.</summary>
[Flags]
public enum ClusterEvent
{
    None = 0,
    NodeAdd = 1,
    NodeAllocatable = 2,
    NodeLabel = 4,
    NodeTaint = 8,
    NodeCondition = 16,
    NodeDeclaredFeature = 1 << 29,
    NodeAnnotation = 1 << 30,

    /// <summary>A pod was scheduled.</summary>
    PodAssigned = 32,

    /// <summary>A pod was deleted, or could not be bound to its node.</summary>
    PodDeleted = 64,

    /// <summary>A scheduled pod requests less.</summary>
    PodScaledDown = 128,

    /// <summary>The waiting pod itself changed.</summary>
    PodUpdated = 256,

    /// <summary>The labels of a scheduled pod changed.</summary>
    PodLabel = 512,
    NodeDelete = 1024,

    /// <summary>This and the following: an object was added, changed or deleted.</summary>
    Claim = 2048,
    Volume = 4096,
    StorageClass = 8192,
    StorageCapacity = 16384,
    CsiDriver = 32768,
    CsiNode = 65536,
    VolumeAttachment = 131072,
    ResourceClaim = 262144,
    ResourceSlice = 524288,
    DeviceClass = 1048576,

    /// <summary>A resource claim has lost its devices, or devices that were held for one are available again.</summary>
    DevicesFreed = 2097152,
}

/// <summary>An event with the object after the change, or its last state if it was deleted.</summary>
/// <param name="Storage">The claim, volume, class and so on.</param>
public sealed record ClusterChange(ClusterEvent Event, Node? Node = null, PodInfo? Pod = null, IKubeObject? Storage = null)
{
    /// <summary>The node without its pods. It is computed once, however many pods are waiting.</summary>
    public NodeInfo? EmptyNode => Node is null ? null : field ??= NodeInfo.Of(Node);

    /// <summary>The relevant changes of a node. None for a heartbeat.</summary>
    public static ClusterEvent OfNode(Node before, Node after)
    {
        var change = ClusterEvent.None;
        if (!Same(before.Status?.Allocatable, after.Status?.Allocatable, (a, b) => a.Text == b.Text))
            change |= ClusterEvent.NodeAllocatable;
        if (!Same(before.Metadata?.Labels, after.Metadata?.Labels, string.Equals)) change |= ClusterEvent.NodeLabel;
        if (!Same(before.Metadata?.Annotations, after.Metadata?.Annotations, string.Equals)) change |= ClusterEvent.NodeAnnotation;
        if ((before.Spec?.Unschedulable ?? false) != (after.Spec?.Unschedulable ?? false) || !SameTaints(before, after))
            change |= ClusterEvent.NodeTaint;
        if (!Conditions(before).SequenceEqual(Conditions(after))) change |= ClusterEvent.NodeCondition;
        if (!(before.Status?.DeclaredFeatures ?? []).SequenceEqual(after.Status?.DeclaredFeatures ?? []))
            change |= ClusterEvent.NodeDeclaredFeature;
        return change;
    }

    private static bool SameTaints(Node a, Node b) =>
        (a.Spec?.Taints ?? []).Select(t => (t.Key, t.Value, t.Effect)).SequenceEqual(
            (b.Spec?.Taints ?? []).Select(t => (t.Key, t.Value, t.Effect)));

    private static IEnumerable<(string Type, string Status)> Conditions(Node node) =>
        (node.Status?.Conditions ?? []).Select(c => (c.Type, c.Status));

    private static bool Same<T>(IReadOnlyDictionary<string, T>? a, IReadOnlyDictionary<string, T>? b, Func<T, T, bool> equal)
    {
        if (ReferenceEquals(a, b)) return true;
        if ((a?.Count ?? 0) != (b?.Count ?? 0)) return false;
        return a is null || b is null || a.All(p => b.TryGetValue(p.Key, out var other) && equal(p.Value, other));
    }
}

/// <summary>Events that may make a pod schedulable that a plugin rejected.</summary>
/// <param name="Helps">Whether this change may make the pod schedulable. Null if every such event may.</param>
public sealed record EventHint(ClusterEvent Events, Func<PodInfo, ClusterChange, bool>? Helps = null);
