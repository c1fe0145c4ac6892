using System.Collections.Concurrent;
using Containerd.Contents.V1;
using Containerd.Diffs.V1;
using Containerd.Images.V1;
using Containerd.Leases.V1;
using Containerd.Snapshots.V1;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Recovery;
using MiniKube.Node.Kubelet.Runtime;
using static MiniKube.Node.Kubelet.Volumes.Types.Image.ContainerdSnapshots;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>The leases that the pulls of one kubelet use. All others have been abandoned. Thread-safe.</summary>
public sealed class LeasesInUse
{
    internal ConcurrentDictionary<string, bool> Ids { get; } = new(StringComparer.Ordinal);
}

/// <summary>Adds content and snapshots to containerd. When the lease ends, containerd removes those that no image refers to.</summary>
public sealed class ContainerdLease : IAsyncDisposable
{
    private const string SourcesLabel = UnpackedLayers.SourcesLabel;
    private const int MaxSources = 32;
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(24);
    private static readonly TimeSpan DeleteTimeout = TimeSpan.FromMinutes(2);

    private readonly string _id = NewName();
    private readonly GrpcChannel _channel;
    private readonly Leases.LeasesClient _leases;
    private readonly Snapshots.SnapshotsClient _snapshots;
    private readonly LeasesInUse _inUse;
    private readonly bool _waitForCleanup;

    private ContainerdLease(GrpcChannel channel, LeasesInUse inUse, bool waitForCleanup) =>
        (_channel, _leases, _snapshots, _inUse, _waitForCleanup) = (channel, new(channel), new(channel), inUse, waitForCleanup);

    /// <param name="waitForCleanup">Whether ending the lease runs a full garbage collection, which frees the disk space.</param>
    public static async Task<ContainerdLease> BeginAsync(GrpcChannel channel, LeasesInUse inUse, TimeProvider time, bool waitForCleanup,
        CancellationToken cancellationToken)
    {
        var lease = new ContainerdLease(channel, inUse, waitForCleanup);
        var request = new CreateRequest { Id = lease._id };
        request.Labels["containerd.io/gc.expire"] = (time.GetUtcNow() + Lifetime).ToString("O", null);
        inUse.Ids[lease._id] = true;
        try
        {
            await lease._leases.CreateAsync(request, lease.Options(cancellationToken));
            return lease;
        }
        catch
        {
            inUse.Ids.TryRemove(lease._id, out _);
            throw;
        }
    }

    /// <summary>Deletes the leases of pulls that were interrupted by a restart of the kubelet or containerd.</summary>
    public async Task EndAbandonedAsync(CancellationToken cancellationToken)
    {
        var all = await _leases.ListAsync(new() { Filters = { "id~=^pull-" } }, Options(cancellationToken));
        foreach (var lease in all.Leases.Where(lease => !_inUse.Ids.ContainsKey(lease.Id)))
            await EndAsync(lease.Id, waitForCleanup: true);
    }

    /// <summary>Keeps a layer's snapshot. Returns where it has been downloaded from, or null if the node does not have it.</summary>
    public async Task<string[]?> HoldAsync(Layer layer, CancellationToken cancellationToken)
    {
        var options = Options(cancellationToken);
        var resource = new Resource { Id = layer.Snapshot, Type = "snapshots/" + Snapshotter };
        await _leases.AddResourceAsync(new() { Id = _id, Resource = resource }, options);
        try
        {
            var snapshot = await _snapshots.StatAsync(new() { Snapshotter = Snapshotter, Key = layer.Snapshot }, options);
            // A first layer can claim the name of any snapshot as its digest, and would get all layers below that one.
            if (snapshot.Info.Parent != layer.Parent) throw new InvalidDataException($"{layer.DiffId} is not the digest of a layer");
            return snapshot.Info.Labels.GetValueOrDefault(SourcesLabel)?.Split(' ') ?? [];
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>A source that is dropped, or lost to a concurrent pull, only costs another download.</summary>
    public async Task SetSourcesAsync(Layer layer, IEnumerable<string> sources, CancellationToken cancellationToken) =>
        await _snapshots.UpdateAsync(new()
        {
            Snapshotter = Snapshotter,
            Info = new() { Name = layer.Snapshot, Labels = { [SourcesLabel] = string.Join(' ', sources.TakeLast(MaxSources)) } },
            UpdateMask = new() { Paths = { "labels." + SourcesLabel } },
        }, Options(cancellationToken));

    public static ContentDescriptor ArchiveOf(Layer layer, long size) =>
        new() { MediaType = ImageManifest.LayerType, Digest = layer.DiffId, Size = size };

    /// <param name="size">The size of the layer's archive, which must already have been written.</param>
    public async Task UnpackAsync(Layer layer, long size, Dictionary<string, string> labels, CancellationToken cancellationToken)
    {
        var (key, options) = (NewName(), Options(cancellationToken));
        var folder = await _snapshots.PrepareAsync(new() { Snapshotter = Snapshotter, Key = key, Parent = layer.Parent }, options);
        var archive = ArchiveOf(layer, size);
        await new Diff.DiffClient(_channel).ApplyAsync(new() { Diff = archive, Mounts = { folder.Mounts } }, options);
        var commit = new CommitSnapshotRequest { Snapshotter = Snapshotter, Key = key, Name = layer.Snapshot, Labels = { labels } };
        if (UnpackedLayers.TopOf(folder.Mounts[0]) is var files && Directory.Exists(files))
        {
            Posix.SyncFileSystem(files); // before containerd records the layer as complete
            commit.Labels[UnpackedLayers.SealLabel] = UnpackedLayers.SealOf(files);
        }
        await IgnoreExistingAsync(_snapshots.CommitAsync(commit, options).ResponseAsync);
    }

    /// <summary>Writes the configuration and the manifest, which keeps the snapshots of its layers but not their archives.</summary>
    public async Task<ContentDescriptor> WriteManifestAsync(ImageManifest manifest, CancellationToken cancellationToken)
    {
        var json = manifest.ToJson();
        var references = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["containerd.io/gc.ref.content.config"] = manifest.Id,
            ["containerd.io/gc.ref.snapshot." + Snapshotter] = manifest.Layers[^1].Snapshot,
        };
        await WriteAsync(Whole(manifest.Config), [], cancellationToken);
        await WriteAsync(Whole(json), references, cancellationToken);
        return new ContentDescriptor { MediaType = ImageManifest.MediaType, Digest = Digests.Of(json), Size = json.Length };
    }

    /// <summary>Each write has a unique name, so a stalled write does not block other writes of the same content.</summary>
    /// <returns>The number of bytes.</returns>
    public async Task<long> WriteAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> chunks, Dictionary<string, string> labels,
        CancellationToken cancellationToken)
    {
        using var call = new Content.ContentClient(_channel).Write(Options(cancellationToken));
        var (name, size) = (NewName(), 0L);
        await foreach (var chunk in chunks.WithCancellation(cancellationToken))
        {
            await SendAsync(new() { Action = WriteAction.Write, Ref = name, Offset = size, Data = UnsafeByteOperations.UnsafeWrap(chunk) });
            size += chunk.Length;
        }
        await IgnoreExistingAsync(SendAsync(new() { Action = WriteAction.Commit, Ref = name, Offset = size, Labels = { labels } }));
        return size;

        async Task SendAsync(WriteContentRequest request)
        {
            await call.RequestStream.SendAsync(request, cancellationToken);
            await call.ResponseStream.MoveNext(cancellationToken);
        }
    }

    /// <summary>If containerd is down, the lease stays until the next pull, or until it expires.</summary>
    public async ValueTask DisposeAsync()
    {
        await EndAsync(_id, _waitForCleanup);
        _inUse.Ids.TryRemove(_id, out _);
    }

    private async Task EndAsync(string id, bool waitForCleanup)
    {
        using var patience = new CancellationTokenSource(DeleteTimeout);
        Task deletion = _leases.DeleteAsync(new() { Id = id, Sync = waitForCleanup }, Options(patience.Token)).ResponseAsync;
        await deletion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static string NewName() => $"pull-{Guid.NewGuid():N}";

    private static IAsyncEnumerable<ReadOnlyMemory<byte>> Whole(ReadOnlyMemory<byte> content) => AsyncEnumerable.Repeat(content, 1);

    private CallOptions Options(CancellationToken cancellationToken) =>
        new([ContainerdNamespace.Header, new("containerd-lease", _id)], cancellationToken: cancellationToken);

    private static async Task IgnoreExistingAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.AlreadyExists)
        {
            // Another pull was faster.
        }
    }
}
