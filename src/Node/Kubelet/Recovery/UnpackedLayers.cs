using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Containerd.Diffs.V1;
using Containerd.Images.V1;
using Containerd.Snapshots.V1;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Runtime;
using static MiniKube.Node.Kubelet.Volumes.Types.Image.ContainerdSnapshots;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>The snapshots of containerd that hold layers. One whose files were known to be intact has a seal: a label with the number
/// of its folder and their fingerprint. Calls fail with <see cref="RpcException"/> or <see cref="IOException"/>.</summary>
internal sealed partial class UnpackedLayers(GrpcChannel channel, ContainerdFolder folder)
{
    public const string SealLabel = "mk.seal";

    /// <summary>Only layers that the kubelet has pulled have this label.</summary>
    public const string SourcesLabel = "mk.sources";

    /// <summary>Begins the keys of temporary snapshots.</summary>
    public const string Temporary = "mk-repair-";

    private const string KeepLabel = "containerd.io/gc.root";
    private readonly Snapshots.SnapshotsClient _snapshots = new(channel);

    public ContainerdFolder Folder => folder;

    public ContentBlobs Blobs { get; } = new(channel, folder);

    /// <returns>Null unless the runtime is containerd with the snapshotter <c>overlayfs</c>, and its files are visible here.</returns>
    public static async Task<UnpackedLayers?> FindAsync(GrpcChannel channel, CriRuntime runtime, CancellationToken cancellationToken) =>
        (await runtime.ImageFileSystemsAsync(cancellationToken)).Select(disk => disk.FsId?.Mountpoint)
            .FirstOrDefault(path => Path.GetExtension(path) == "." + Snapshotter && Directory.Exists(path)) is { } found
            ? new UnpackedLayers(channel, new ContainerdFolder(found))
            : null;

    public static CallOptions Options(CancellationToken cancellationToken) =>
        new([ContainerdNamespace.Header], cancellationToken: cancellationToken);

    /// <summary>The folder of the topmost layer of a mount.</summary>
    public static string TopOf(Mount mount)
    {
        var options = mount.Options.Select(option => option.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1]);
        return options["upperdir"].FirstOrDefault() ?? options["lowerdir"].FirstOrDefault()?.Split(':')[0] ?? mount.Source;
    }

    public static string SealOf(string files) => $"{Path.GetFileName(Path.GetDirectoryName(files))} {LayerFiles.Fingerprint(files)}";

    public async Task<List<Info>> ListAsync(CancellationToken cancellationToken)
    {
        using var call = _snapshots.List(new() { Snapshotter = Snapshotter }, Options(cancellationToken));
        return await call.ResponseStream.ReadAllAsync(cancellationToken).SelectMany(batch => batch.Info).ToListAsync(cancellationToken);
    }

    public async Task<Info> GetAsync(string key, CancellationToken cancellationToken) =>
        (await _snapshots.StatAsync(new() { Snapshotter = Snapshotter, Key = key }, Options(cancellationToken))).Info;

    /// <returns>Null if the layer has no seal.</returns>
    public bool? MatchesSeal(Info layer) => SealedFiles(layer) is { } files ? SealOf(files) == layer.Labels[SealLabel] : null;

    public async Task SealAsync(Info layer, string files, CancellationToken cancellationToken) => await _snapshots.UpdateAsync(new()
    {
        Snapshotter = Snapshotter,
        Info = new() { Name = layer.Name, Labels = { [SealLabel] = SealOf(files) } },
        UpdateMask = new() { Paths = { "labels." + SealLabel } },
    }, Options(cancellationToken));

    /// <summary>The folder of a layer, which may be missing. containerd names it only in a mount, or in the error about it.</summary>
    public async Task<string> FindFilesAsync(Info layer, CancellationToken cancellationToken)
    {
        if (SealedFiles(layer) is { } known) return known;
        try
        {
            // Nothing refers to this view, so containerd's garbage collector removes it.
            var request = new ViewSnapshotRequest { Snapshotter = Snapshotter, Key = Temporary + Guid.NewGuid(), Parent = layer.Name };
            return TopOf((await _snapshots.ViewAsync(request, Options(cancellationToken))).Mounts[0]);
        }
        catch (RpcException e) when (MissingFolder().Match(e.Status.Detail) is { Success: true } missing)
        {
            return folder.FilesOf(missing.Groups[1].Value);
        }
    }

    /// <summary>Creates the folder of a layer that containerd has missed, so that it can unpack the next one. The check of the image
    /// then finds the layer empty, and repairs it.</summary>
    /// <returns>False if the error is about something else.</returns>
    public bool RestoreFolderNamedIn(string error)
    {
        if (MissingFolder().Match(error) is not { Success: true } missing) return false;
        Directory.CreateDirectory(folder.FilesOf(missing.Groups[1].Value));
        return true;
    }

    /// <summary>Unpacks a layer again, in place, so that the images and containers that share it stay. The layers below must be intact.
    /// </summary>
    /// <returns>False if the archive is not that of the layer: a manifest can name any.</returns>
    public async Task<bool> TryRefillAsync(Info layer, ContentDescriptor archive, CancellationToken cancellationToken)
    {
        var files = await FindFilesAsync(layer, cancellationToken);
        var (key, options) = (Temporary + Guid.NewGuid(), Options(cancellationToken));
        var fresh = await _snapshots.PrepareAsync(
            new() { Snapshotter = Snapshotter, Key = key, Parent = layer.Parent, Labels = { [KeepLabel] = "true" } }, options);
        try
        {
            var result = await new Diff.DiffClient(channel).ApplyAsync(new() { Diff = archive, Mounts = { fresh.Mounts } }, options);
            if (ChainId(layer.Parent, result.Applied.Digest) != layer.Name) return false;
            Posix.SyncFileSystem(folder.Snapshots);
            ContainerdFolder.Replace(files, TopOf(fresh.Mounts[0]));
            DurableFiles.SyncFolder(Path.GetDirectoryName(files)!);
            await SealAsync(layer, files, cancellationToken);
            return true;
        }
        finally
        {
            await RemoveAsync(key, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public Task RemoveAsync(string key, CancellationToken cancellationToken) =>
        _snapshots.RemoveAsync(new() { Snapshotter = Snapshotter, Key = key }, Options(cancellationToken)).ResponseAsync;

    private string? SealedFiles(Info layer) =>
        layer.Labels.TryGetValue(SealLabel, out var seal) ? folder.FilesOf(seal.Split(' ')[0]) : null;

    private static string ChainId(string parent, string diffId) =>
        parent.Length == 0 ? diffId : "sha256:" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{parent} {diffId}")));

    [GeneratedRegex(@"/snapshots/(\d+)/fs: no such file")]
    private static partial Regex MissingFolder();
}
