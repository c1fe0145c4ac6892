using System.Text.Json.Nodes;
using Containerd.Snapshots.V1;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Volumes.Types.Image;

/// <summary>containerd gives the content of an image as a snapshot that can only be read. Versions before 2.1 cannot mount images by CRI.
/// </summary>
public sealed class ContainerdSnapshots(GrpcChannel channel, TimeProvider time) : IImageContents
{
    public const string Snapshotter = "overlayfs";

    /// <summary>The kernel silently truncates the mount options of more layers. Docker builds at most 127.</summary>
    public const int MaxLayers = 190;

    internal static readonly string TooManyLayers = $"the image has more than {MaxLayers} layers";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);
    private readonly Snapshots.SnapshotsClient _snapshots = new(channel);
    private readonly Cri.ImageService.ImageServiceClient _images = new(channel);

    public async Task MountAsync(string key, string image, string folder, CancellationToken cancellationToken)
    {
        try
        {
            var status = await _images.ImageStatusAsync(
                new Cri.ImageStatusRequest { Image = new Cri.ImageSpec { Image = image }, Verbose = true }, Options(cancellationToken));
            if (!status.Info.TryGetValue("info", out var info) || (string?)JsonNode.Parse(info)?["chainID"] is not { Length: > 0 } layers)
                throw Unsupported("image volumes are not supported by the container runtime");
            var mounts = await ViewAsync(key, layers, cancellationToken);
            if (mounts is not [var mount]) throw new VolumeException($"the runtime gives image \"{image}\" as {mounts.Count} mounts");
            MountLayers(mount.Source, folder, mount.Options);
        }
        catch (RpcException e) when (IsUnknown(e))
        {
            throw Unsupported(e.Status.Detail);
        }
        catch (RpcException e)
        {
            throw Failure(e, cancellationToken);
        }
    }

    public async Task ReleaseAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            await _snapshots.RemoveAsync(new RemoveSnapshotRequest { Snapshotter = Snapshotter, Key = key }, Options(cancellationToken));
        }
        catch (RpcException e) when (IsUnknown(e))
        {
            // It was released before, or could not be mounted.
        }
        catch (RpcException e)
        {
            throw Failure(e, cancellationToken);
        }
    }

    /// <summary>The folder with the files that a container has written; null if the runtime does not name one.</summary>
    /// <exception cref="VolumeException">The runtime did not answer.</exception>
    public async Task<string?> WritableLayerAsync(string containerId, CancellationToken cancellationToken)
    {
        const string prefix = "upperdir=";
        try
        {
            var response = await _snapshots.MountsAsync(new() { Snapshotter = Snapshotter, Key = containerId }, Options(cancellationToken));
            var options = response.Mounts.SelectMany(m => m.Options);
            return options.FirstOrDefault(o => o.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
        }
        catch (RpcException e)
        {
            return IsUnknown(e) ? null : throw Failure(e, cancellationToken);
        }
    }

    /// <summary>Mounts an overlay without a writable layer. A bind mount can be made writable again, and layers are shared.</summary>
    /// <param name="source">The only layer, unless the options list them.</param>
    /// <param name="folder">Must be empty.</param>
    /// <exception cref="IOException">The kernel has refused.</exception>
    public static void MountLayers(string source, string folder, IReadOnlyCollection<string> options)
    {
        const string prefix = "lowerdir=";
        var list = options.FirstOrDefault(o => o.StartsWith(prefix, StringComparison.Ordinal));
        var paths = list?[prefix.Length..].Split(':') ?? [source, folder]; // an overlay needs two
        if (paths.Length > MaxLayers) throw new IOException(TooManyLayers);
        var layers = new List<Inode>();
        try
        {
            // The options can have 4 KiB, which is too little for the paths of 40 layers. Open folders have shorter ones.
            foreach (var path in paths) layers.Add(Inode.At(path));
            var others = list is null ? [] : options.Where(o => o != list);
            Posix.MountOverlay(folder, [.. others, prefix + string.Join(':', layers.Select(l => l.Path))]);
        }
        finally
        {
            foreach (var layer in layers) layer.Dispose();
        }
    }

    /// <summary>The runtime has no such service, snapshotter or snapshot.</summary>
    private static bool IsUnknown(RpcException e) =>
        e.StatusCode is StatusCode.Unimplemented or StatusCode.InvalidArgument or StatusCode.NotFound;

    private static VolumeException Unsupported(string message) => new(message, new NotSupportedException());

    private async Task<IReadOnlyList<Mount>> ViewAsync(string key, string layers, CancellationToken cancellationToken)
    {
        var request = new ViewSnapshotRequest { Snapshotter = Snapshotter, Key = key, Parent = layers };
        // Without it, containerd would take the snapshot for unused.
        request.Labels["containerd.io/gc.root"] = time.GetUtcNow().ToString("O", null);
        try
        {
            return (await _snapshots.ViewAsync(request, Options(cancellationToken))).Mounts;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.AlreadyExists)
        {
            var again = new MountsRequest { Snapshotter = Snapshotter, Key = key };
            return (await _snapshots.MountsAsync(again, Options(cancellationToken))).Mounts;
        }
        catch (RpcException e) when (IsUnknown(e))
        {
            // Either another snapshotter has the image, or its pull has failed halfway. Then containerd would unpack it later, unchecked.
            var disks = await _images.ImageFsInfoAsync(new Cri.ImageFsInfoRequest(), Options(cancellationToken));
            if (!disks.ImageFilesystems.Any(d => d.FsId?.Mountpoint.EndsWith("." + Snapshotter, StringComparison.Ordinal) == true)) throw;
            throw new VolumeException($"the image has not been unpacked: {e.Status.Detail}", e);
        }
    }

    private CallOptions Options(CancellationToken cancellationToken) =>
        new([ContainerdNamespace.Header], (time.GetUtcNow() + CallTimeout).UtcDateTime, cancellationToken);

    private static VolumeException Failure(RpcException e, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return new VolumeException(e.Status.Detail, e);
    }
}
