using System.Net;
using System.Text.Json;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Limits;
using MiniKube.Machinery.Portability;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Recovery;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Downloads images itself, and gives containerd only what it has verified. containerd's own pull lets a registry exhaust its
/// memory, and lets an image use any layer on the node just by naming it. Thread-safe.</summary>
/// <param name="configFolder">containerd's <c>certs.d</c>.</param>
public sealed class RegistryPulls(GrpcChannel channel, ImageAccess access, string configFolder, ImageShares shares, TimeProvider time)
    : IImagePulls
{
    private const int ParallelLayers = 3, DownloadAttempts = 3;
    private const int MaxErrorLength = 2048;

    /// <summary>The source of a layer that was downloaded without credentials.</summary>
    private const string Public = "public";

    private static readonly TimeSpan RoomCheckInterval = TimeSpan.FromMilliseconds(200);
    private readonly CriRuntime _runtime = new(channel, time);
    private readonly ImageNames _names = new(channel, time);
    private readonly KeyedLocks _byImage = new();
    private readonly KeyedConcurrency _downloading = new(DownloadTurn.Threads);

    public PullMemory Memory { get; init; } = new();

    public LeasesInUse Leases { get; init; } = new();

    public ImageRepair Repair { get; init; } = new(channel, time, NullLogger.Instance);

    public Task<bool> EnsureIntactAsync(Cri.Image image, CancellationToken cancellationToken) =>
        Repair.EnsureIntactAsync(image, cancellationToken);

    /// <summary>An image gets its names only after its access has been recorded.</summary>
    public Task<bool> IsRecordedAsync(Cri.Image image, CancellationToken cancellationToken) => Task.FromResult(true);

    public async Task<Cri.Image> PullAsync(PullAttempt pull, CancellationToken cancellationToken)
    {
        try
        {
            using var repository = Open(pull);
            var digest = await repository.ResolveAsync(cancellationToken);
            var exactName = $"{repository.Name}@{digest}";
            using var turn = await _byImage.EnterAsync(exactName, cancellationToken);
            var known = await _runtime.ImageStatusAsync(exactName, cancellationToken);
            if (known is not null && !await EnsureIntactAsync(known, cancellationToken)) known = null;
            string[] names = pull.Name.Digest is null ? [pull.Name.ToString(), exactName] : [exactName];
            var owner = pull.Pod.Namespace;
            if (known is null || names.Except([exactName, .. known.RepoTags]).Any())
                await shares.RequireMemoryAsync(owner, cancellationToken);
            var id = known?.Id ?? await AddAsync(owner, repository, digest, cancellationToken);
            var isPublic = pull.Proof is null || repository.IsAnonymous || await IsPublicAsync(pull, digest, cancellationToken);
            access.Pulled(pull.Pod, pull.Name, id, isPublic ? null : pull.Proof);
            return await _names.NameImageAsync(known is null ? id : exactName, names, ImageShares.Labels(owner), cancellationToken);
        }
        catch (Exception e)
        {
            // A malformed response can cause any exception in a parser, and must fail only this pull.
            cancellationToken.ThrowIfCancellationRequested();
            var message = $"failed to pull and unpack image \"{pull.Name}\": {Reason(e)}";
            var code = e is HttpRequestException { StatusCode: HttpStatusCode.NotFound } ? "NotFound" : "Unknown";
            throw new RuntimeException(code, message[..Math.Min(message.Length, MaxErrorLength)], e);
        }
    }

    private Repository Open(PullAttempt pull) =>
        new(RegistryHost.For(pull.Name.Registry, configFolder), pull.Name, pull.Credentials, pull.Pod.Namespace);

    private async Task<bool> IsPublicAsync(PullAttempt pull, string digest, CancellationToken cancellationToken)
    {
        try
        {
            using var repository = Open(pull with { Credentials = null });
            return await repository.ResolveAsync(cancellationToken) == digest;
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <returns>The ID of the image, which is its only name so far.</returns>
    private async Task<string> AddAsync(string owner, Repository repository, string digest, CancellationToken cancellationToken)
    {
        var manifest = await repository.ManifestAsync(digest, cancellationToken);
        await using var lease = await ContainerdLease.BeginAsync(channel, Leases, time, waitForCleanup: true, cancellationToken);
        await lease.EndAbandonedAsync(cancellationToken);
        await WhileThereIsRoomAsync(owner, token => AddLayersAsync(owner, repository, manifest.Layers, lease, token), cancellationToken);
        var folder = (await Repair.LayersAsync(cancellationToken))?.Folder;
        foreach (var blob in (string[])[manifest.Id, Digests.Of(manifest.ToJson())]) folder?.CheckBlob(blob);
        var written = await lease.WriteManifestAsync(manifest, cancellationToken);
        if (folder is not null) Posix.SyncFileSystem(folder.Snapshots);
        await _names.AddImageAsync(manifest.Id, written, ImageShares.Labels(owner, manifest.Cost));
        return manifest.Id;
    }

    /// <summary>Downloads several layers at a time, and unpacks them in order.</summary>
    private Task AddLayersAsync(string owner, Repository repository, IReadOnlyList<Layer> layers, ContainerdLease lease,
        CancellationToken cancellationToken)
    {
        var added = layers.Select(_ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).ToArray();
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelLayers, CancellationToken = cancellationToken };
        return Parallel.ForAsync(0, layers.Count, options, async (i, token) =>
        {
            var parentAdded = i == 0 ? Task.CompletedTask : added[i - 1].Task;
            await RetryAsync(() =>
                Memory.CountAsync(owner, check => AddLayerAsync(owner, repository, layers[i], check, lease, parentAdded, token)));
            await parentAdded.WaitAsync(token); // nothing may be unpacked on top of a layer that has not been verified
            added[i].SetResult();
        });
    }

    private async Task AddLayerAsync(string owner, Repository repository, Layer layer, LayerCheck check, ContainerdLease lease,
        Task parentAdded, CancellationToken cancellationToken)
    {
        var source = repository.IsAnonymous ? Public : Digests.Of(repository.Name);
        var sources = await lease.HoldAsync(layer, cancellationToken);
        var isIntact = sources is not null && await Repair.EnsureLayerAsync(layer.Snapshot, null, cancellationToken);
        if (isIntact && sources!.Any(known => known == Public || known == source)) return;
        var archive = LayerDownload.ReadAsync(repository, layer, check, new DownloadTurn(_downloading, owner), cancellationToken);
        if (!isIntact)
        {
            await shares.CountAsync(owner, check, async () =>
            {
                // The archive has its own lease, so that containerd can garbage collect it once it has been unpacked.
                await using var download =
                    await ContainerdLease.BeginAsync(channel, Leases, time, waitForCleanup: false, cancellationToken);
                var size = await download.WriteAsync(archive, [], cancellationToken);
                await parentAdded.WaitAsync(cancellationToken);
                var labels = ImageShares.Labels(owner, check.Usage.Bytes, check.Usage.Files);
                if (sources is null) await lease.UnpackAsync(layer, size, labels, cancellationToken);
                else if (!await Repair.EnsureLayerAsync(layer.Snapshot, ContainerdLease.ArchiveOf(layer, size), cancellationToken))
                    throw new IOException($"the node's copy of layer {layer.DiffId} is damaged");
            });
        }
        else
        {
            // The layer may belong to another tenant, so this repository has to prove that it has the same content.
            await archive.CountAsync(cancellationToken);
            await parentAdded.WaitAsync(cancellationToken);
        }
        await lease.SetSourcesAsync(layer, [.. sources ?? [], source], cancellationToken);
    }

    private static async Task RetryAsync(Func<Task> download, int attempts = DownloadAttempts)
    {
        try
        {
            await download();
        }
        catch (IOException) when (attempts > 1)
        {
            await RetryAsync(download, attempts - 1);
        }
    }

    private async Task WhileThereIsRoomAsync(string owner, Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await shares.RequireDiskAsync(owner, cancellationToken);
        var task = work(stop.Token);
        try
        {
            while (await Task.WhenAny(task, Task.Delay(RoomCheckInterval, time, CancellationToken.None)) != task)
            {
                Memory.Require(owner);
                await shares.RequireDiskAsync(owner, cancellationToken);
            }
            await task;
        }
        finally
        {
            await stop.CancelAsync();
            await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private string Reason(Exception e) => e switch
    {
        AggregateException hosts => string.Join("; next host: ", hosts.InnerExceptions.Select(Reason)),
        RpcException call => call.Status.Detail,
        RuntimeException call => call.Detail,
        OperationCanceledException => "the registry did not respond in time",
        HttpRequestException { StatusCode: HttpStatusCode.NotFound } => "not found: " + e.Message,
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            $"the TLS handshake failed; a private CA or plain HTTP must be configured in {configFolder}: "
            + ConnectionFailure.CauseOf(e).Message,
        HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError } => "the DNS lookup failed: " + e.Message,
        // These messages quote the response, which may come from any server that the node can reach.
        JsonException => "a manifest, configuration or token is not valid JSON",
        HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse } => "the response is not valid HTTP",
        _ => e.Message,
    };
}
