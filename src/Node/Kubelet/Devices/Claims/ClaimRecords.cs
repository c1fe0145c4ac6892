using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Devices.Claims;

/// <summary>The claims that must be unprepared some day, one file each in <c>resource-claims</c>. Thread-safe, but the caller must
/// serialize the changes of one claim.</summary>
internal sealed class ClaimRecords
{
    private readonly KubeletPaths _paths;
    private readonly ILogger _log;
    private ImmutableDictionary<string, ClaimRecord> _records = ImmutableDictionary<string, ClaimRecord>.Empty;

    /// <summary>Reads what an earlier kubelet left. A damaged file is logged and kept.</summary>
    public ClaimRecords(KubeletPaths paths, ILogger log)
    {
        (_paths, _log) = (paths, log);
        foreach (var file in Directory.Exists(Folder) ? Directory.GetFiles(Folder, "*.json") : [])
        {
            try
            {
                Remember(JsonSerializer.Deserialize(File.ReadAllBytes(file), ClaimJson.Default.ClaimRecord) ?? throw new JsonException());
            }
            catch (Exception e) when (e is JsonException or IOException)
            {
                log.ClaimRecordUnreadable(file, e.Message);
            }
        }
    }

    public IEnumerable<ClaimRecord> All => _records.Values;

    private string Folder => Path.Combine(_paths.Root, "resource-claims");

    public ClaimRecord? Find(string ns, string name) => _records.GetValueOrDefault(ClaimRecord.KeyOf(ns, name));

    /// <summary>The record is durable when this returns.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void Put(ClaimRecord record)
    {
        KubeletPaths.MakePrivate(Folder);
        var path = FileOf(record);
        using (var file = File.Create(path + ".new"))
        {
            JsonSerializer.Serialize(file, record, ClaimJson.Default.ClaimRecord);
            DurableFiles.Flush(file);
        }
        File.Move(path + ".new", path, overwrite: true);
        DurableFiles.SyncFolder(Folder);
        DurableFiles.SyncFolder(_paths.Root);
        Remember(record);
    }

    /// <summary>Also works on a full disk, so that pods can be evicted. A restarted kubelet then releases the pod again.</summary>
    public void RemovePod(ClaimRecord record, string podUid)
    {
        record = record with { Pods = [.. record.Pods.Where(uid => uid != podUid)] };
        try
        {
            Put(record);
        }
        catch (IOException e)
        {
            _log.CheckpointUnwritable(FileOf(record), e.Message);
            Remember(record);
        }
    }

    /// <exception cref="IOException">The disk failed.</exception>
    public void Remove(ClaimRecord record)
    {
        if (Directory.Exists(Folder))
        {
            File.Delete(FileOf(record) + ".new");
            File.Delete(FileOf(record));
            DurableFiles.SyncFolder(Folder);
        }
        ImmutableInterlocked.TryRemove(ref _records, record.Key, out _);
    }

    private void Remember(ClaimRecord record) => ImmutableInterlocked.Update(ref _records, all => all.SetItem(record.Key, record));

    private string FileOf(ClaimRecord record) => Path.Combine(Folder, Uri.EscapeDataString(record.Uid) + ".json");
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ClaimRecord))]
internal sealed partial class ClaimJson : JsonSerializerContext;
