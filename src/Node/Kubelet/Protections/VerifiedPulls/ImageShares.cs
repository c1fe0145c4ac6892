using System.Collections.Concurrent;
using System.Globalization;
using Containerd.Snapshots.V1;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes.Protections;
using static MiniKube.Node.Kubelet.Volumes.Types.Image.ContainerdSnapshots;
using Names = Containerd.Images.V1;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Limits the disk space and containerd memory used by a namespace's images. A layer or name is charged to the namespace
/// that pulled it first. This is recorded in its labels, so it lasts exactly as long as the layer or name. Thread-safe.</summary>
/// <param name="hasRoom">Whether this much more disk space can be used without causing evictions.</param>
public sealed class ImageShares(GrpcChannel channel, ImageCollector unused, Func<DiskUsage, bool> hasRoom,
    long maxMemory = ImageShares.MaxMemory)
{
    public const long MaxMemory = 32 << 20;

    public static readonly Limit Records = new("image-record-memory", MaxMemory, "bytes")
    {
        IsForTenants = true,
        Rule = "The estimated memory that containerd needs for the names and configurations of a namespace's images, with "
            + "--registry-config-dir. That is about 250 typical images. Half of what other namespaces use counts, but 2 MiB are always "
            + "accepted. Above it, unused images are removed: first its own, then, unless it exceeds the limit alone, those of others. "
            + "If that is not enough, the pull fails.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit DiskReserve = new("image-disk-reserve", 8L << 30, "bytes")
    {
        IsForTenants = true,
        Amount = "512 MiB, plus half the size of the namespace's layers, up to 8 GiB",
        Rule = "The disk space above the eviction threshold that a pull must leave free, with --registry-config-dir; also up to 500,000 "
            + "files. A layer is charged to the namespace that pulled it first. If there is no unused image to remove, the pull fails.",
        InKubernetes = "A pull can fill the disk, and cause evictions.",
    };

    /// <summary>Estimated bytes of memory for a name or a layer.</summary>
    public const int RecordCost = 8 * 1024;

    private const string OwnerLabel = "mk.namespace", BytesLabel = "mk.bytes", FilesLabel = "mk.files";
    private static readonly DiskUsage MaxReserve = new(DiskReserve.Max, 500_000);
    private static readonly Metadata Headers = [ContainerdNamespace.Header];
    private readonly ConcurrentDictionary<LayerCheck, string> _downloads = new();

    /// <summary>A namespace can use this much memory regardless of the others.</summary>
    private long GuaranteedMemory => maxMemory / 16;

    public static Dictionary<string, string> Labels(string owner, long bytes = 0, long files = 0) => new(StringComparer.Ordinal)
    {
        [OwnerLabel] = owner,
        [BytesLabel] = bytes.ToString(CultureInfo.InvariantCulture),
        [FilesLabel] = files.ToString(CultureInfo.InvariantCulture),
    };

    /// <summary>Counts a layer while it is downloaded and unpacked.</summary>
    public async Task CountAsync(string owner, LayerCheck layer, Func<Task> add)
    {
        _downloads[layer] = owner;
        try
        {
            await add();
        }
        finally
        {
            _downloads.TryRemove(layer, out _);
        }
    }

    /// <summary>Requires free space equal to half of the namespace's usage, so the largest consumer is stopped first.</summary>
    public async Task RequireDiskAsync(string owner, CancellationToken cancellationToken)
    {
        if (hasRoom(MaxReserve)) return;
        var reserve = await ReserveOfAsync(owner, cancellationToken);
        if (await unused.MakeRoomAsync(() => hasRoom(reserve), cancellationToken)) return;
        // The reserve shrinks when the namespace's own images are removed.
        if (!hasRoom(await ReserveOfAsync(owner, cancellationToken)))
            throw new IOException(
                DiskReserve.Refuse("no space left on device: the rest of the node's disk is reserved for pods and for other namespaces"));
    }

    private async Task<DiskUsage> ReserveOfAsync(string owner, CancellationToken cancellationToken)
    {
        var used = _downloads.Where(d => d.Value == owner).Aggregate(default(DiskUsage), (sum, d) => sum + d.Key.Usage);
        using var call = new Snapshots.SnapshotsClient(channel)
            .List(new() { Snapshotter = Snapshotter, Filters = { Filter(owner) } }, Headers, cancellationToken: cancellationToken);
        await foreach (var layer in call.ResponseStream.ReadAllAsync(cancellationToken).SelectMany(page => page.Info))
            used += new DiskUsage(Number(layer.Labels[BytesLabel]), Number(layer.Labels[FilesLabel]));
        return new DiskUsage(Math.Min(used.Bytes / 2, MaxReserve.Bytes), Math.Min(used.Files / 2, MaxReserve.Files));
    }

    /// <summary>containerd keeps the names and the configuration of every image in memory, even if the image is not used.</summary>
    public async Task RequireMemoryAsync(string owner, CancellationToken cancellationToken)
    {
        var canRemove = true;
        while (true)
        {
            var records = await new Names.Images.ImagesClient(channel)
                .ListAsync(new() { Filters = { $"labels.\"{OwnerLabel}\"" } }, Headers, cancellationToken: cancellationToken);
            var all = records.Images.Where(record => !FixedName.Is(record.Name))
                .ToDictionary(r => r.Name, r => (Owner: r.Labels[OwnerLabel], Bytes: RecordCost + Number(r.Labels[BytesLabel])));
            var own = all.Values.Where(r => r.Owner == owner).Sum(r => r.Bytes);
            if (own < GuaranteedMemory || NamespaceLimit.Allows(maxMemory, owner, all.Values)) return;
            if (!canRemove)
                throw new IOException(
                    Records.Refuse("the namespace has too many images on this node, or their configurations are too large"));
            var ownNames = all.Where(r => r.Value.Owner == owner).Select(r => r.Key).ToHashSet(StringComparer.Ordinal);
            var fitsWithoutOthers = own <= maxMemory;
            // Check again even if nothing is removed here, because a concurrent pull may have freed the memory.
            canRemove = await RemoveOneAsync(ownNames.Contains, cancellationToken)
                || (fitsWithoutOthers && await RemoveOneAsync(all.ContainsKey, cancellationToken));
        }
    }

    private Task<bool> RemoveOneAsync(Func<string, bool> includesName, CancellationToken cancellationToken) =>
        unused.RemoveOnePulledAsync(image => image.RepoDigests.Append(image.Id).Any(includesName), cancellationToken);

    private static string Filter(string owner) => $"labels.\"{OwnerLabel}\"==\"{owner}\"";

    private static long Number(string label) => long.Parse(label, CultureInfo.InvariantCulture);
}
