using System.Collections.Immutable;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Claims, volumes and classes at one moment. Immutable, so all plugins of a cycle see the same objects on every node.</summary>
public sealed record StorageSnapshot(
    AssumedObjects<PersistentVolumeClaim> Claims, AssumedObjects<PersistentVolume> Volumes, AssumedObjects<StorageClass> Classes)
{
    public static StorageSnapshot Empty { get; } = new(new(), new(), new());

    /// <summary>Applies an event. Objects of other kinds change nothing.</summary>
    public StorageSnapshot With(IKubeObject reported, bool isDeleted) => reported switch
    {
        PersistentVolumeClaim claim => this with { Claims = Claims.With(claim, isDeleted) },
        PersistentVolume volume => this with { Volumes = Volumes.With(volume, isDeleted) },
        StorageClass storageClass => this with { Classes = Classes.With(storageClass, isDeleted) },
        _ => this,
    };
}

/// <summary>Objects by key, with changes that the scheduler has decided on but that the API server has not reported yet. A change counts
/// until another version of the object is reported.</summary>
public sealed record AssumedObjects<T>
    where T : class, IKubeObject
{
    /// <summary>The objects without assumed changes.</summary>
    public ImmutableDictionary<string, T> Reported { get; private init; } = [];

    private ImmutableDictionary<string, T> Assumed { get; init; } = [];

    public T? Get(string key) => Reported.TryGetValue(key, out var known) ? Current(known) : null;

    public IEnumerable<T> List() => Reported.Values.Select(Current);

    public AssumedObjects<T> With(T reported, bool isDeleted) =>
        this with { Reported = isDeleted ? Reported.Remove(reported.Key) : Reported.SetItem(reported.Key, reported) };

    /// <param name="changed">Each has the resource version of the object that it was made from.</param>
    public AssumedObjects<T> Assume(IEnumerable<T> changed) =>
        this with { Assumed = Assumed.SetItems(changed.Select(c => KeyValuePair.Create(c.Key, c))) };

    public AssumedObjects<T> Forget(IEnumerable<T> changed) => this with { Assumed = Assumed.RemoveRange(changed.Select(c => c.Key)) };

    private T Current(T known) =>
        !Assumed.IsEmpty && Assumed.TryGetValue(known.Key, out var assumed) && assumed.ResourceVersion == known.ResourceVersion
            ? assumed
            : known;
}
