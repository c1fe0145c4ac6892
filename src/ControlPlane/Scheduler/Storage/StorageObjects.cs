using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.Scheduler.Storage;

/// <summary>The scheduler's caches of storage objects.</summary>
public sealed record StorageObjects
{
    /// <summary>The index of <see cref="Attachments"/> by node.</summary>
    public const string ByNode = "node";

    /// <summary>Must be <see cref="ClusterCache.Storage"/>. Used for event hints and binding; filters read the snapshot.</summary>
    public required StorageCache Cache { get; init; }

    public required ILister<CSIDriver> Drivers { get; init; }

    public required ILister<CSINode> Nodes { get; init; }

    public required ILister<CSIStorageCapacity> Capacities { get; init; }

    public required ILister<VolumeAttachment> Attachments { get; init; }
}
