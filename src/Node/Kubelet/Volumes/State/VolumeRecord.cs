using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Node.Kubelet.Volumes.Claims;

namespace MiniKube.Node.Kubelet.Volumes.State;

/// <summary>How far a volume is from being usable by its pod.</summary>
public enum VolumePhase
{
    /// <summary>A step did not end well, or an earlier kubelet left the volume: anything may be mounted, or nothing.</summary>
    InDoubt,

    /// <summary>Staged on the node, but not published to the pod.</summary>
    Staged,

    /// <summary>Published, but its content may have changed since: it is to be published again.</summary>
    Stale,

    Published,
}

/// <summary>A volume of a pod for which something may be mounted on this node. It is on disk before the first step is made and until the
/// last one is undone, so that a kubelet that was killed in between finds what it has to finish or to undo.</summary>
public sealed record VolumeRecord
{
    public required string PodUid { get; init; }

    /// <summary>The namespace of the pod. Empty in the records of older kubelets.</summary>
    public string Namespace { get; init; } = "";

    public required ResolvedVolume Source { get; init; }

    /// <summary>The name of the volume's type, such as <c>kubernetes.io/csi</c>.</summary>
    public required string Type { get; init; }

    /// <summary>What is staged once for all pods of the node that use it; null for a volume that belongs to its pod alone.</summary>
    public string? Device { get; init; }

    /// <summary>Only known to the process that made the steps, never on disk.</summary>
    public VolumePhase Phase { get; init; }

    /// <summary>Whether this process has begun the volume and not published it yet, so that no container can be using it.</summary>
    public bool IsNew { get; init; }

    /// <summary>What containers mount; null until it is published.</summary>
    public MountedVolume? Mounted { get; init; }

    public string Name => Source.Name;

    public byte[] ToJson() => Encoding.UTF8.GetBytes(new JsonObject
    {
        ["podUid"] = PodUid,
        ["namespace"] = Namespace,
        ["type"] = Type,
        ["device"] = Device,
        ["volume"] = ApiJson.ToDocument(Source.Volume),
        ["persistentVolume"] = Source.Persistent is { } persistent ? ApiJson.ToDocument(persistent) : null,
    }.ToJsonString());

    /// <exception cref="JsonException">The text is not a record.</exception>
    public static VolumeRecord FromJson(ReadOnlySpan<byte> utf8)
    {
        if (JsonNode.Parse(utf8, documentOptions: ApiJson.ReadingDocuments) is not JsonObject record || record["volume"] is not { } volume)
            throw new JsonException("not a volume record");
        return new VolumeRecord
        {
            PodUid = (string?)record["podUid"] ?? "",
            Namespace = (string?)record["namespace"] ?? "",
            Type = (string?)record["type"] ?? "",
            Device = (string?)record["device"],
            Source = new ResolvedVolume(ApiJson.FromDocument<Volume>(volume),
                record["persistentVolume"] is { } persistent ? ApiJson.FromDocument<PersistentVolume>(persistent) : null),
        };
    }
}
