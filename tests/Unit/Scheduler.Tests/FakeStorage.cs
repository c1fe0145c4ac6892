using System.Collections.Concurrent;
using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.Scheduler.Tests;

/// <summary>The storage of a cluster without a server. It also does the work of the volume binder and of a provisioner.</summary>
internal sealed class FakeStorage : IVolumeWriter
{
    private readonly ObjectCache<PersistentVolumeClaim> _claims = new();
    private readonly ObjectCache<PersistentVolume> _volumes = new();
    private readonly ObjectCache<CSIDriver> _drivers = new();
    private readonly ObjectCache<CSINode> _nodes = new();
    private readonly ObjectCache<CSIStorageCapacity> _capacities = new();
    private readonly ObjectCache<VolumeAttachment> _attachments = new();
    private int _version;

    public FakeStorage(StorageCache cache)
    {
        _attachments.AddIndex(StorageObjects.ByNode, a => [a.Spec!.NodeName]);
        Objects = new StorageObjects
        {
            Cache = cache,
            Drivers = _drivers,
            Nodes = _nodes,
            Capacities = _capacities,
            Attachments = _attachments,
        };
    }

    public StorageObjects Objects { get; }

    public StorageSignal Signal { get; } = new();

    /// <summary>Tells the cache and the queue about changes.</summary>
    public StorageWatch? Watch { get; set; }

    /// <summary>False if nobody binds claims.</summary>
    public bool Binds { get; set; } = true;

    /// <summary>The claim for which reserving a volume never completes.</summary>
    public string? HangsFor { get; set; }

    /// <summary>What was written, each after it took effect.</summary>
    public ConcurrentQueue<string> Writes { get; } = [];

    public void Put(PersistentVolumeClaim claim)
    {
        claim = claim with { Metadata = Next(claim.Metadata!) };
        _claims.Set(claim);
        Watch?.Changed(ClusterEvent.Claim, claim);
    }

    public void Put(PersistentVolume volume)
    {
        volume = volume with { Metadata = Next(volume.Metadata!) };
        _volumes.Set(volume);
        Watch?.Changed(ClusterEvent.Volume, volume);
    }

    public void Put(StorageClass storageClass) => Watch?.Changed(ClusterEvent.StorageClass, storageClass);

    public void Put(CSINode node)
    {
        _nodes.Set(node);
        Watch?.Changed(ClusterEvent.CsiNode, node);
    }

    public void Put(CSIDriver driver) => _drivers.Set(driver);

    public void Put(CSIStorageCapacity capacity)
    {
        _capacities.Set(capacity);
        Watch?.Changed(ClusterEvent.StorageCapacity, capacity);
    }

    public void Put(VolumeAttachment attachment) => _attachments.Set(attachment);

    public Task ReserveAsync(PersistentVolume volume, CancellationToken cancellationToken)
    {
        var claim = volume.Spec!.ClaimRef!;
        if (claim.Name == HangsFor) return new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        if (_volumes.Get(volume.Name)?.Spec?.ClaimRef?.Uid != claim.Uid) Put(volume); // A patch without an effect makes no new version.
        Writes.Enqueue($"{volume.Name} for {claim.Name}");
        if (Binds) Bind(_claims.Get(claim.Namespace, claim.Name!)!, volume.Name);
        return Task.CompletedTask;
    }

    public Task ProvisionAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken)
    {
        Put(claim);
        Writes.Enqueue($"{claim.Name} on {claim.Annotations[VolumeAnnotations.SelectedNode]}");
        if (!Binds) return Task.CompletedTask;
        Put(Make.Volume($"pv-{claim.Name}"));
        Bind(claim, $"pv-{claim.Name}");
        return Task.CompletedTask;
    }

    /// <summary>What the volume binder does at the end.</summary>
    public void Bind(PersistentVolumeClaim claim, string volume) => Put(Make.Bound(claim, volume));

    private ObjectMeta Next(ObjectMeta metadata) => metadata with { ResourceVersion = $"{++_version}" };
}
