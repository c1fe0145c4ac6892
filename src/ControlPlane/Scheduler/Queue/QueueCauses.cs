using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Queue;

/// <summary>Why a pod enters a part of the queue, in the words of kube-scheduler's metrics.</summary>
internal static class QueueCauses
{
    public const string Added = "UnschedulablePodAdd";
    public const string Updated = "UnschedulablePodUpdate";
    public const string Failed = "ScheduleAttemptFailure";
    public const string BackoffComplete = "BackoffComplete";
    public const string Timeout = "UnschedulableTimeout";

    /// <summary>Names the first of the events. Unlike Kubernetes, every change of a storage object counts as an update.</summary>
    public static string Of(ClusterEvent events) => (ClusterEvent)(1 << int.TrailingZeroCount((int)events)) switch
    {
        ClusterEvent.NodeAdd => "NodeAdd",
        ClusterEvent.NodeDelete => "NodeDelete",
        ClusterEvent.NodeAllocatable => "NodeUpdateNodeAllocatable",
        ClusterEvent.NodeLabel => "NodeUpdateNodeLabel",
        ClusterEvent.NodeTaint => "NodeUpdateNodeTaint",
        ClusterEvent.NodeAnnotation => "NodeUpdateNodeAnnotation",
        ClusterEvent.NodeDeclaredFeature => "NodeUpdateNodeDeclaredFeature",
        ClusterEvent.NodeCondition => "NodeUpdateNodeCondition",
        ClusterEvent.PodAssigned => "AssignedPodAdd",
        ClusterEvent.PodDeleted => "AssignedPodDelete",
        ClusterEvent.PodScaledDown => "AssignedPodUpdatePodScaleDown",
        ClusterEvent.PodLabel => "AssignedPodUpdatePodLabel",
        ClusterEvent.Claim => "PersistentVolumeClaimUpdate",
        ClusterEvent.Volume => "PersistentVolumeUpdate",
        ClusterEvent.StorageClass => "storage.k8s.io/StorageClassUpdate",
        ClusterEvent.StorageCapacity => "storage.k8s.io/CSIStorageCapacityUpdate",
        ClusterEvent.CsiDriver => "storage.k8s.io/CSIDriverUpdate",
        ClusterEvent.CsiNode => "storage.k8s.io/CSINodeUpdate",
        ClusterEvent.VolumeAttachment => "storage.k8s.io/VolumeAttachmentUpdate",
        ClusterEvent.ResourceClaim or ClusterEvent.DevicesFreed => "resource.k8s.io/ResourceClaimUpdate",
        ClusterEvent.ResourceSlice => "resource.k8s.io/ResourceSliceUpdate",
        ClusterEvent.DeviceClass => "resource.k8s.io/DeviceClassUpdate",
        _ => Updated,
    };
}
