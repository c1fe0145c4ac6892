using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.Scheduler.Storage;

/// <summary>Tells the cache, the queue, and plugins that wait for a volume, what changed in storage.</summary>
public sealed class StorageWatch(StorageCache cache, SchedulingQueue queue, StorageSignal signal)
{
    /// <summary>Reads storage from informers, and applies their events.</summary>
    public StorageObjects Attach(InformerFactory informers)
    {
        informers.For<VolumeAttachment>().AddIndex(StorageObjects.ByNode, a => [a.Spec?.NodeName ?? ""]);
        Watch<PersistentVolumeClaim>(informers, ClusterEvent.Claim);
        Watch<PersistentVolume>(informers, ClusterEvent.Volume);
        Watch<StorageClass>(informers, ClusterEvent.StorageClass);
        return new StorageObjects
        {
            Cache = cache,
            Drivers = Watch<CSIDriver>(informers, ClusterEvent.CsiDriver),
            Nodes = Watch<CSINode>(informers, ClusterEvent.CsiNode),
            Capacities = Watch<CSIStorageCapacity>(informers, ClusterEvent.StorageCapacity),
            Attachments = Watch<VolumeAttachment>(informers, ClusterEvent.VolumeAttachment),
        };
    }

    /// <summary>An object of storage was added, changed or deleted.</summary>
    public void Changed(ClusterEvent what, IKubeObject subject, bool isDeleted = false)
    {
        cache.Update(s => s.With(subject, isDeleted));
        queue.Note(new ClusterChange(what, Storage: subject));
        signal.Set();
    }

    private ILister<T> Watch<T>(InformerFactory informers, ClusterEvent what)
        where T : class, IKubeObject
    {
        var informer = informers.For<T>();
        informer.AddHandler(added => Changed(what, added), (_, after) => Changed(what, after),
            deleted => Changed(what, deleted, isDeleted: true));
        return informer.Lister;
    }
}

/// <summary>Wakes everyone who waits for a change of storage.</summary>
public sealed class StorageSignal
{
    private TaskCompletionSource _next = New();

    /// <summary>Completes at the next change. Take it before looking at the objects, so that no change is missed.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    public void Set() => Interlocked.Exchange(ref _next, New()).TrySetResult();

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
