using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Remembers, in memory that outlives the kubelet but not the machine, the environment that a container was last
/// started with, so that it can be started again while the API server is away.</summary>
public sealed class EnvironmentCheckpoint(KubeletPaths paths)
{
    /// <summary>For all containers of a pod. The memory is shared by all pods, and not counted for any.</summary>
    public const int MaxBytes = 8 * 1024 * 1024;

    /// <summary>An environment that does not fit is not saved. Then its container needs the API server to start.</summary>
    public void Save(string podUid, string container, IReadOnlyList<KeyValuePair<string, string>> environment)
    {
        var file = paths.Environment(podUid, container);
        var folder = Directory.CreateDirectory(Path.GetDirectoryName(file)!, (UnixFileMode)0b111_000_000);
        File.Delete(file);
        var json = JsonSerializer.SerializeToUtf8Bytes(environment.Select(p => new[] { p.Key, p.Value }).ToArray(),
            CheckpointJson.Default.StringArrayArray);
        if (folder.EnumerateFiles().Sum(f => f.Length) + json.Length > MaxBytes) return;
        using var stream = new FileStream(file, new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        stream.Write(json);
    }

    /// <returns>Null when nothing usable was saved.</returns>
    public IReadOnlyList<KeyValuePair<string, string>>? Load(string podUid, string container)
    {
        var file = paths.Environment(podUid, container);
        if (!File.Exists(file)) return null;
        try
        {
            var pairs = JsonSerializer.Deserialize(File.ReadAllBytes(file), CheckpointJson.Default.StringArrayArray);
            return pairs?.Where(p => p.Length == 2).Select(p => KeyValuePair.Create(p[0], p[1])).ToArray();
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSerializable(typeof(string[][]))]
internal sealed partial class CheckpointJson : JsonSerializerContext;
