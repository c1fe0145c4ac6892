using System.Text.Json;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Volumes.State;

/// <summary>The records of all volumes on this node, one file each. Thread-safe. Files are not flushed to the disk, because mounts do not
/// survive a reboot either.</summary>
/// <param name="changed">Told when a volume that pods can share has come or gone.</param>
public sealed class VolumeRecords(KubeletPaths paths, ILogger log, Action? changed = null)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string PodUid, string Name), VolumeRecord> _records = [];

    public IReadOnlyList<VolumeRecord> List()
    {
        lock (_gate) return [.. _records.Values];
    }

    public VolumeRecord? Find(string podUid, string name)
    {
        lock (_gate) return _records.GetValueOrDefault((podUid, name));
    }

    /// <summary>Reads what an earlier kubelet left. Unreadable files are skipped and logged, and damaged ones are removed.</summary>
    public void Load()
    {
        KubeletPaths.MakePrivate(paths.VolumeRecords);
        foreach (var file in Directory.EnumerateFiles(paths.VolumeRecords, "*.json"))
        {
            try
            {
                var record = VolumeRecord.FromJson(File.ReadAllBytes(file));
                lock (_gate) _records[(record.PodUid, record.Name)] = record;
            }
            catch (Exception e) when (e is JsonException or InvalidOperationException or IOException)
            {
                log.VolumeRecordUnreadable(file, e.Message);
                if (e is JsonException) File.Delete(file);
            }
        }
    }

    /// <summary>Adds or replaces a record. A new one is on disk when this returns.</summary>
    /// <exception cref="IOException">It cannot be written, so nothing may be mounted.</exception>
    public void Put(VolumeRecord record)
    {
        var isNew = Find(record.PodUid, record.Name) is null;
        if (isNew)
        {
            var file = FileOf(record);
            KubeletPaths.MakePrivate(paths.VolumeRecords);
            File.WriteAllBytes(file + ".new", record.ToJson());
            File.Move(file + ".new", file, overwrite: true);
        }
        lock (_gate) _records[(record.PodUid, record.Name)] = record;
        if (isNew && record.Device is not null) changed?.Invoke();
    }

    /// <summary>Nothing of the volume is left.</summary>
    public void Remove(VolumeRecord record)
    {
        File.Delete(FileOf(record));
        lock (_gate) _records.Remove((record.PodUid, record.Name));
        if (record.Device is not null) changed?.Invoke();
    }

    private string FileOf(VolumeRecord record) => paths.VolumeRecord(record.PodUid, record.Name);
}
