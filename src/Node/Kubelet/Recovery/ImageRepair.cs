using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Containerd.Images.V1;
using Containerd.Snapshots.V1;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>Unlike Kubernetes, checks the unpacked layers of an image before its first use, and again after each load or pull.
/// Damaged layers are unpacked again from their archives. Thread-safe.</summary>
public sealed class ImageRepair(GrpcChannel channel, TimeProvider time, ILogger log)
{
    private readonly ConcurrentDictionary<string, bool> _intactImages = new(StringComparer.Ordinal);

    /// <summary>By the ID of an image: its lowest layer that the last check could not repair.</summary>
    private readonly ConcurrentDictionary<string, string> _damagedLayers = new(StringComparer.Ordinal);

    private readonly KeyedLocks _locks = new();
    private UnpackedLayers? _layers;
    private long _lastWrite;

    // The snapshots that are older than this kubelet, and so may have been through a power cut. Null if they are not known.
    private HashSet<string>? _older;

    private enum Outcome { Intact, Repaired, Damaged }

    /// <summary>Notes which layers exist, and removes what earlier repairs have left. Call it before the first check.</summary>
    /// <param name="isIdle">Whether no container is running.</param>
    public async Task StartAsync(bool isIdle, CancellationToken cancellationToken)
    {
        if (await LayersAsync(cancellationToken) is not { } layers) return;
        _older = [.. (await layers.ListAsync(cancellationToken)).Select(layer => layer.Name)];
        if (isIdle) layers.Folder.RemoveReplaced();
        foreach (var key in _older.Where(key => key.StartsWith(UnpackedLayers.Temporary, StringComparison.Ordinal)))
            await layers.RemoveAsync(key, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <returns>False if the image must be pulled or loaded again. One that cannot be checked, as on a full disk, is used as it is.
    /// </returns>
    public async Task<bool> EnsureIntactAsync(Cri.Image image, CancellationToken cancellationToken)
    {
        try
        {
            if (await LayersAsync(cancellationToken) is not { } layers) return true;
            using var turn = await _locks.EnterAsync("image " + image.Id, cancellationToken);
            var written = layers.Folder.LastWrite.Ticks;
            if (Interlocked.Exchange(ref _lastWrite, written) != written) _intactImages.Clear();
            return _intactImages.ContainsKey(image.Id) || await CheckAsync(layers, image, cancellationToken);
        }
        catch (Exception e) when (e is RpcException or IOException or UnauthorizedAccessException or JsonException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var name = NameOf(image);
            log.ImageNotChecked(name, e.Message);
            return true;
        }
    }

    internal async Task<UnpackedLayers?> LayersAsync(CancellationToken cancellationToken) =>
        _layers ??= await UnpackedLayers.FindAsync(channel, new CriRuntime(channel, time), cancellationToken);

    /// <summary>Whether a pull may use a layer that the node has.</summary>
    /// <param name="archive">The layer's archive, if it has been downloaded for a repair.</param>
    internal async Task<bool> EnsureLayerAsync(string key, ContentDescriptor? archive, CancellationToken cancellationToken) =>
        await LayersAsync(cancellationToken) is not { } layers
        || await CheckLayerAsync(layers, key, archive is null ? [] : [archive], false, cancellationToken) != Outcome.Damaged;

    /// <summary>Repairs the layer for which <see cref="EnsureIntactAsync"/> has failed from the archive of another image. If there is
    /// none, removes the layer, so that the next pull downloads it.</summary>
    internal async Task ReplaceDamagedLayerAsync(Cri.Image image, CancellationToken cancellationToken)
    {
        if (await LayersAsync(cancellationToken) is not { } layers || !_damagedLayers.TryRemove(image.Id, out var key)) return;
        var runtime = new CriRuntime(channel, time);
        List<Cri.Image> users = [];
        foreach (var other in await runtime.ListImagesAsync(cancellationToken))
        {
            if (!await HasLayerAsync(layers, other, key, cancellationToken)) continue;
            if (other.Id != image.Id && await EnsureIntactAsync(other, cancellationToken)) return;
            users.Add(other);
        }

        // A loaded image cannot be pulled again, and loading it again repairs the layer.
        if (!users.Exists(ImageName.IsImported))
            await new LayerRemoval(channel, runtime, layers).RemoveAsync(key, users, cancellationToken);
    }

    private async Task<bool> HasLayerAsync(UnpackedLayers layers, Cri.Image image, string key, CancellationToken cancellationToken)
    {
        try
        {
            return (await ChainAsync(layers, image, cancellationToken)).Contains(key);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return false; // it has not been unpacked
        }
    }

    private static string NameOf(Cri.Image image) => image.RepoTags.FirstOrDefault() ?? image.Id;

    private async Task<bool> CheckAsync(UnpackedLayers layers, Cri.Image image, CancellationToken cancellationToken)
    {
        var keys = await ChainAsync(layers, image, cancellationToken);
        var records = await new Containerd.Images.V1.Images.ImagesClient(channel).ListAsync(
            new() { Filters = { image.RepoTags.Append(image.Id).Select(name => $"name==\"{name}\"") } },
            UnpackedLayers.Options(cancellationToken));
        var manifests = records.Images.Select(record => record.Target.Digest).Distinct()
            .SelectMany(digest => layers.Folder.ArchivesOf(image.Id, digest)).Where(archives => archives.Length == keys.Count).ToList();
        var isRepaired = false;
        foreach (var (index, key) in keys.Index())
        {
            var outcome = await CheckLayerAsync(layers, key, manifests.Select(archives => archives[index]), isRepaired, cancellationToken);
            isRepaired |= outcome == Outcome.Repaired;
            if (outcome != Outcome.Damaged) continue;
            log.ImageDamaged(NameOf(image));
            _damagedLayers[image.Id] = key;
            return false;
        }
        if (isRepaired) log.ImageRepaired(NameOf(image));
        return _intactImages[image.Id] = true;
    }

    /// <summary>The keys of the image's layers, lowest first.</summary>
    private async Task<List<string>> ChainAsync(UnpackedLayers layers, Cri.Image image, CancellationToken cancellationToken)
    {
        var status = await new Cri.ImageService.ImageServiceClient(channel).ImageStatusAsync(
            new() { Image = new() { Image = image.Id }, Verbose = true }, UnpackedLayers.Options(cancellationToken));
        List<string> keys = [];
        var key = (string?)JsonNode.Parse(status.Info.GetValueOrDefault("info", "{}"))?["chainID"];
        for (; key is { Length: > 0 }; key = (await layers.GetAsync(key, cancellationToken)).Parent) keys.Insert(0, key);
        return keys;
    }

    /// <param name="isOnRepaired">Whether a layer below was damaged, perhaps while this one was unpacked on top of it.</param>
    private async Task<Outcome> CheckLayerAsync(UnpackedLayers layers, string key, IEnumerable<ContentDescriptor> archives,
        bool isOnRepaired, CancellationToken cancellationToken)
    {
        using var turn = await _locks.EnterAsync(key, cancellationToken);
        var layer = await layers.GetAsync(key, cancellationToken);
        var archive = new Lazy<ContentDescriptor?>(() => archives.FirstOrDefault(a => layers.Folder.CheckBlob(a.Digest)));
        var isIntact = layers.MatchesSeal(layer)
            ?? (!(isOnRepaired && archive.Value is not null) && await TrySealAsync(layers, layer, archive, cancellationToken));
        if (isIntact) return Outcome.Intact;
        return archive.Value is not null && await layers.TryRefillAsync(layer, archive.Value, cancellationToken)
            ? Outcome.Repaired
            : Outcome.Damaged;
    }

    /// <summary>An older layer is compared with its archive. One that an earlier version has pulled has none, and is accepted.</summary>
    private async Task<bool> TrySealAsync(UnpackedLayers layers, Info layer, Lazy<ContentDescriptor?> archive,
        CancellationToken cancellationToken)
    {
        var files = await layers.FindFilesAsync(layer, cancellationToken);
        var isIntact = Directory.Exists(files) && (_older?.Contains(layer.Name) == false || (archive.Value is { } original
            ? LayerFiles.Match(files, layers.Folder.BlobOf(original.Digest), cancellationToken)
            : layer.Labels.ContainsKey(UnpackedLayers.SourcesLabel)));
        if (!isIntact) return false;
        // containerd does not sync what it unpacks, and the seal must not reach the disk before the files.
        Posix.SyncFileSystem(layers.Folder.Snapshots);
        await layers.SealAsync(layer, files, cancellationToken);
        return true;
    }
}
