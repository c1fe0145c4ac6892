using Microsoft.Extensions.Logging.Abstractions;

namespace MiniKube.Kubelet.Tests;

/// <summary>A volume manager for tests, with the objects of an API server in memory.</summary>
internal static class TestVolumes
{
    public static VolumeManager Manager(KubeletPaths paths, params IVolumeType[] types) => Manager(paths, new StoredObjects(), types);

    public static VolumeManager Manager(KubeletPaths paths, StoredObjects objects, params IVolumeType[] types) =>
        Manager(paths, objects, TimeProvider.System, types);

    /// <summary>Begins with what an earlier manager of the same folder has recorded, as a restarted kubelet does.</summary>
    public static VolumeManager Manager(KubeletPaths paths, StoredObjects objects, TimeProvider time, params IVolumeType[] types)
    {
        var records = new VolumeRecords(paths, NullLogger.Instance);
        if (Directory.Exists(paths.VolumeRecords)) records.Load();
        return Manager(paths, objects, records, time, types);
    }

    public static VolumeManager Manager(KubeletPaths paths, StoredObjects objects, VolumeRecords records, TimeProvider time,
        params IVolumeType[] types) => new(new VolumeTurns(new VolumeLifecycle(types, records, new(new(false), records, time)), time),
            new(objects, () => null), records, [new PodDiskGuard(paths, null!, null!)], paths, time);

    public static ProjectedType Projected(KubeletPaths paths, ProjectedSources sources, TimeProvider time, PodBudget? budget = null) =>
        new(paths, sources, new AtomicWriter(time), budget is null ? new ProjectedMemory(paths) : new(paths) { Budget = budget });
}

/// <summary>Objects by kind and name.</summary>
internal sealed class StoredObjects(params IKubeObject[] objects) : IStorageObjects
{
    public bool Away { get; set; }

    public List<IKubeObject> Objects { get; } = [.. objects];

    public Task<T?> FindAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        Away
            ? throw new ObjectUnavailableException("away")
            : Task.FromResult(Objects.OfType<T>().FirstOrDefault(o => o.Name == name && (ns is null || o.Namespace == ns)));

    public Task<PersistentVolumeClaim> UpdateStatusAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken)
    {
        if (Away) throw new ObjectUnavailableException("away");
        Objects[Objects.FindIndex(o => o is PersistentVolumeClaim && o.Name == claim.Name)] = claim;
        return Task.FromResult(claim);
    }
}
