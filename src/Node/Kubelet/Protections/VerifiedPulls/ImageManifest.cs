using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Volumes.Types.Image;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <param name="Digest">The digest of the compressed archive. <paramref name="Size"/> is also the compressed size.</param>
/// <param name="DiffId">The digest of the uncompressed archive.</param>
/// <param name="Parent">The snapshot below, or empty.</param>
public sealed record Layer(string Digest, long Size, string DiffId, string Parent)
{
    /// <summary>The chain ID, which identifies this layer together with all layers below it.</summary>
    public string Snapshot { get; } = Parent.Length == 0 ? DiffId : Digests.Of($"{Parent} {DiffId}");
}

/// <summary>The configuration and the layers of an image for this node's platform. Pure.</summary>
public sealed record ImageManifest(byte[] Config, IReadOnlyList<Layer> Layers)
{
    public const string MediaType = "application/vnd.oci.image.manifest.v1+json";
    public const string LayerType = "application/vnd.oci.image.layer.v1.tar";

    public const string AcceptedTypes = "application/vnd.docker.distribution.manifest.v2+json, "
        + $"application/vnd.docker.distribution.manifest.list.v2+json, {MediaType}, application/vnd.oci.image.index.v1+json, */*";

    public static readonly Limit LayerCount = new("image-layers", ContainerdSnapshots.MaxLayers, "layers")
    {
        IsForTenants = true,
        Rule = "The layers of an image. With more, the pull fails, or the container does not start.",
        InKubernetes = "The limit of the runtime's snapshotter applies.",
    };

    public string Id { get; } = Digests.Of(Config);

    /// <summary>An estimate of the bytes that containerd keeps in memory for the image. Commas approximate the number of values.</summary>
    public long Cost => Config.Length + (64 * Config.AsSpan().Count((byte)',')) + (Layers.Count * ImageShares.RecordCost);

    /// <returns>The digest of the entry for this node, or null if the document is not an index.</returns>
    public static string? ChooseFromIndex(ImageJson document)
    {
        if (document["manifests"].Items is not [_, ..] entries) return null;
        var matches = entries.Where(e => Fits(e["platform"])).Concat(entries.Where(e => e["platform"]["os"].Text is null));
        return matches.Select(entry => Digests.Valid(entry["digest"].Text)).FirstOrDefault()
            ?? throw new InvalidDataException($"no match for platform in manifest: linux/{MachineFacts.ThisArchitecture}");
    }

    public static string ConfigDigest(ImageJson manifest) => manifest["schemaVersion"].Number == 2
        ? Digests.Valid(manifest["config"]["digest"].Text)
        : throw new InvalidDataException("only manifests with schema version 2 are supported");

    public static ImageManifest From(ImageJson manifest, byte[] config)
    {
        var (entries, diffIds) = (manifest["layers"].Items, ImageJson.Parse(config)["rootfs"]["diff_ids"].Items);
        if (entries.Length != diffIds.Length) throw new InvalidDataException("mismatched image rootfs and manifest layers");
        if (entries.Length is 0 or > ContainerdSnapshots.MaxLayers)
        {
            var problem = $"an image must have between 1 and {LayerCount.Max} layers";
            throw new InvalidDataException(entries.Length == 0 ? problem : LayerCount.Refuse(problem));
        }

        var layers = new List<Layer>();
        foreach (var (entry, diffId) in entries.Zip(diffIds))
        {
            layers.Add(new Layer(Digests.Valid(entry["digest"].Text), Math.Clamp(entry["size"].Number, 0, LayerCheck.MaxBytes),
                Digests.Valid(diffId.Text), layers.LastOrDefault()?.Snapshot ?? ""));
        }
        return new ImageManifest(config, layers);
    }

    /// <summary>The manifest for containerd. It has none of the annotations, URLs and media types of the original.</summary>
    public byte[] ToJson() => Encoding.UTF8.GetBytes(new JsonObject
    {
        ["schemaVersion"] = 2,
        ["mediaType"] = MediaType,
        ["config"] = Descriptor("application/vnd.oci.image.config.v1+json", Id, Config.Length),
        ["layers"] = new JsonArray([.. Layers.Select(layer => Descriptor(LayerType + "+gzip", layer.Digest, layer.Size))]),
        // Without this, it could equal a manifest that containerd already has, which would then keep its old labels.
        ["annotations"] = new JsonObject { ["mk.written-by"] = "kubelet" },
    }.ToJsonString());

    private static JsonObject Descriptor(string type, string digest, long size) =>
        new() { ["mediaType"] = type, ["digest"] = digest, ["size"] = size };

    private static bool Fits(ImageJson platform) =>
        platform["os"].Text == "linux" && platform["variant"].Text is null or "" or "v1" or "v8" or "8"
        && MachineFacts.ThisArchitecture == platform["architecture"].Text switch
        {
            "x86_64" or "x86-64" => "amd64",
            "aarch64" => "arm64",
            var name => name,
        };
}
