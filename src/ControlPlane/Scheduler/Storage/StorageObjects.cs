using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.Scheduler.Storage;

/// <summary>Everything the scheduler knows about storage.</summary>
/// <remarks>As in kube-scheduler, these are live caches and not part of the snapshot: event hints run outside any cycle, and a binding
/// cycle waits for claims to change.</remarks>
public sealed record StorageObjects
{
    /// <summary>The index of <see cref="Attachments"/> by node.</summary>
    public const string ByNode = "node";

    public required AssumedObjects<PersistentVolumeClaim> Claims { get; init; }

    public required AssumedObjects<PersistentVolume> Volumes { get; init; }

    public required ILister<StorageClass> Classes { get; init; }

    public required ILister<CSIDriver> Drivers { get; init; }

    public required ILister<CSINode> Nodes { get; init; }

    public required ILister<CSIStorageCapacity> Capacities { get; init; }

    public required ILister<VolumeAttachment> Attachments { get; init; }
}
