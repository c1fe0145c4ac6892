using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Storage.Protections;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;

namespace MiniKube.Addons.Storage;

/// <summary>Creates, grows and deletes the local volumes of one node. Its queue has claims (<c>namespace/name</c>) and volumes
/// (<c>name</c>).</summary>
internal sealed class LocalProvisioner
{
    /// <summary>The time limit for one attempt to delete a folder. A pod may still be writing to it.</summary>
    internal static readonly TimeSpan DeletionTurn = TimeSpan.FromSeconds(3);

    private readonly ProvisionerOptions _options;
    private readonly TimeProvider _time;
    private readonly KubeClient _client;
    private readonly InformerFactory _informers;
    private readonly IEventRecorder _events;
    private readonly ILogger _log;
    private readonly VolumeFolders _folders;
    private readonly WorkQueue<string> _queue;
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<PersistentVolume> _volumes;
    private readonly ILister<StorageClass> _classes;
    private readonly ILister<Node> _nodes;
    private readonly LocalPathClass _localPath;

    public LocalProvisioner(ProvisionerOptions options, KubeClient client, InformerFactory informers, IEventRecorder events,
        TimeProvider time, ILogger log)
    {
        (_options, _client, _informers, _events, _time, _log) = (options, client, informers, events, time, log);
        _folders = new VolumeFolders(options.VolumesDir);
        // Deletions can take long, and webhooks can delay the writes of claims. So volumes, and each namespace, get at most two workers.
        _queue = new WorkQueue<string>(new KeysInTurns<string>(key => key.Split('/') is [var ns, _] ? ns : "", time), time);
        var claims = informers.For<PersistentVolumeClaim, PersistentVolumeClaim>(KeptClaim.Of);
        var volumes = informers.For<PersistentVolume, PersistentVolume>(v => HasOurPath(v) ? v : new() { Metadata = v.Identity });
        (_claims, _volumes, _classes) = (claims.Lister, volumes.Lister, informers.For<StorageClass>().Lister);
        var nodes = informers.For<Node>(fieldSelector: "metadata.name=" + options.NodeName);
        _nodes = nodes.Lister;
        _localPath = new LocalPathClass(options.Provisioner, client, claims, _classes, time, log);
        claims.AddHandler(c => _queue.Add(c.Key), (_, c) => _queue.Add(c.Key));
        volumes.AddHandler(VolumeChanged, (_, v) => VolumeChanged(v));
        informers.For<StorageClass>().AddHandler(_ => EnqueueAll());
        nodes.AddHandler(_ => EnqueueAll(), (old, now) => { if (!old.Labels.SequenceEqual(now.Labels)) EnqueueAll(); });
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _log.Starting(_options.Provisioner, _options.NodeName, _options.VolumesDir);
        await _informers.WaitForSyncAsync(cancellationToken);
        _log.Synced();
        await Task.WhenAll(
            ReconcileLoop.RunAsync(_queue, workers: 2, ReconcileAsync, _log, cancellationToken), _localPath.RunAsync(cancellationToken));
    }

    /// <summary>Each resource has its own watch, so a claim can arrive before its volume.</summary>
    private void VolumeChanged(PersistentVolume volume)
    {
        _queue.Add(volume.Key);
        if (volume.Spec?.ClaimRef is { } claim) _queue.Add($"{claim.Namespace}/{claim.Name}");
    }

    /// <summary>The classes and the labels of the node decide which claims and volumes this process is responsible for.</summary>
    private void EnqueueAll()
    {
        foreach (var claim in _claims.List()) _queue.Add(claim.Key);
        foreach (var volume in _volumes.List()) _queue.Add(volume.Key);
    }

    private async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        var node = _nodes.Get(_options.NodeName) ?? throw new InvalidOperationException($"node {_options.NodeName} does not exist");
        if (_claims.Get(key) is { IsBeingDeleted: false } claim)
        {
            if (claim.Spec?.VolumeName is not { Length: > 0 } bound) await ProvisionAsync(claim, node, cancellationToken);
            else if (_volumes.Get(bound) is { } volume && IsOurs(volume, node)) await GrowAsync(claim, volume, cancellationToken);
        }
        else if (_volumes.Get(key) is { } volume && IsOurs(volume, node)) await ReclaimAsync(volume, cancellationToken);
    }

    /// <summary>Whether this process created the volume. The path is checked too, because folders are deleted by it.</summary>
    private bool IsOurs(PersistentVolume volume, Node node) =>
        volume.Annotations.GetValueOrDefault(VolumeAnnotations.ProvisionedBy) == _options.Provisioner
            && volume.IsReachableFrom(node) && HasOurPath(volume);

    private bool HasOurPath(PersistentVolume volume) => volume.Spec?.Local?.Path == _folders.PathOf(volume.Name);

    /// <summary>Creates a volume for a claim that the scheduler wants on this node. If no node is selected because the class does not wait
    /// for a consumer, each node tries, and the first one gets the claim.</summary>
    private async Task ProvisionAsync(PersistentVolumeClaim claim, Node node, CancellationToken cancellationToken)
    {
        if (_classes.Get(claim.StorageClass) is not { } storageClass || !IsFor(claim, storageClass, node)) return;
        var name = NameFor(claim, node);
        if (_volumes.Get(name) is not null) return;
        if (VolumePlan.WhyImpossible(claim, storageClass) is { } why)
        {
            Refuse(why);
            return;
        }

        try
        {
            _folders.Create(name);
            await _client.Resource<PersistentVolume>().CreateAsync(
                VolumePlan.Create(name, claim, storageClass, node, _folders.PathOf(name)), cancellationToken);
            _log.Created(name, claim.Key);
            _events.Event(claim, "Normal", "ProvisioningSucceeded", $"Successfully provisioned volume {name}");
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            await DeleteUnusedFolderAsync(name, node, cancellationToken);
            _queue.AddAfter(claim.Key, TimeSpan.FromSeconds(1));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StatusException)
        {
            Refuse(e.Message);
            if (e is StatusException { Code: 403 }) await DeleteUnusedFolderAsync(name, node, cancellationToken); // The claim may be gone.
            if (e is StatusException || !claim.Annotations.ContainsKey(VolumeAnnotations.SelectedNode)) throw;
            await RejectNodeAsync(claim, cancellationToken);
        }

        void Refuse(string reason) => _events.Event(claim, "Warning", "ProvisioningFailed",
            $"failed to provision volume with StorageClass \"{claim.StorageClass}\": {reason}");
    }

    /// <summary>Another node may have taken the usual name: one that was selected before, or a stolen one.</summary>
    private string NameFor(PersistentVolumeClaim claim, Node node)
    {
        var usual = "pvc-" + claim.Uid;
        var isTaken = _volumes.Get(usual) is { } other && !HasOurPath(other);
        return isTaken && claim.Annotations.ContainsKey(VolumeAnnotations.SelectedNode) ? $"{usual}-{node.Name}" : usual;
    }

    /// <summary>Whether this process creates the claim's volume. Users can write the claim's annotations, so the class decides too.
    /// </summary>
    private bool IsFor(PersistentVolumeClaim claim, StorageClass storageClass, Node node)
    {
        if (storageClass.Provisioner != _options.Provisioner
            || claim.Annotations.GetValueOrDefault(VolumeAnnotations.StorageProvisioner) != _options.Provisioner)
            return false;
        var isSelected = claim.Annotations.TryGetValue(VolumeAnnotations.SelectedNode, out var selected)
            ? selected == node.Name
            : !storageClass.WaitsForFirstConsumer;
        return isSelected && storageClass.Allows(node);
    }

    /// <summary>Lets the scheduler choose another node, because this one cannot have the volume.</summary>
    private Task RejectNodeAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken) =>
        PatchAsync(claim, null, new JsonObject
        {
            ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [VolumeAnnotations.SelectedNode] = null } },
        }, cancellationToken);

    /// <summary>Changes the claim unless somebody else has changed it since it was read.</summary>
    private Task PatchAsync(PersistentVolumeClaim claim, string? subresource, JsonObject patch, CancellationToken cancellationToken)
    {
        (patch["metadata"] ??= new JsonObject())["resourceVersion"] = claim.ResourceVersion;
        return _client.Resource<PersistentVolumeClaim>()
            .PatchAsync(claim.Namespace, claim.Name, PatchKind.Merge, patch, subresource, cancellationToken);
    }

    /// <summary>Deletes the new folder if the volume does not exist or is on another node.</summary>
    private async Task DeleteUnusedFolderAsync(string name, Node node, CancellationToken cancellationToken)
    {
        var existing = await _client.Resource<PersistentVolume>().FindAsync(null, name, cancellationToken);
        if (existing is null || !IsOurs(existing, node)) _folders.DeleteIfEmpty(name);
    }

    /// <summary>Grows a volume to what its claim requests. Nothing happens to the folder: the kubelet looks at its size.</summary>
    private async Task GrowAsync(PersistentVolumeClaim claim, PersistentVolume volume, CancellationToken cancellationToken)
    {
        if (volume.Spec?.Local?.FsType is { Length: > 0 }) return; // A disk image cannot grow.
        if (!volume.IsReservedFor(claim) || claim.Status is not { Phase: "Bound" } status) return;
        var size = new Dictionary<string, Quantity> { ["storage"] = claim.RequestedStorage };
        // The claim comes first. Until its status has the new capacity, its owner can lower the request again, and quotas count that.
        var grown = new PersistentVolumeClaim { Status = new PersistentVolumeClaimStatus { Capacity = size } };
        if (status.Capacity?.GetValueOrDefault("storage") is not { Text: not null } known || known < claim.RequestedStorage)
            await PatchAsync(claim, "status", ApiJson.ToDocument(grown), cancellationToken);
        if (volume.StorageCapacity >= claim.RequestedStorage) return;
        await _client.Resource<PersistentVolume>().UpdateAsync(
            volume with { Spec = volume.Spec! with { Capacity = size } }, cancellationToken);
        _events.Event(claim, "Normal", "VolumeResizeSuccessful", $"Resized volume {volume.Name} to {claim.RequestedStorage}");
    }

    /// <summary>Deletes a released volume if its policy says so. The folder goes once the volume is marked as deleted, also by a user;
    /// with policy Retain it stays.</summary>
    private async Task ReclaimAsync(PersistentVolume volume, CancellationToken cancellationToken)
    {
        var deletes = volume.Spec?.PersistentVolumeReclaimPolicy == "Delete";
        var client = _client.Resource<PersistentVolume>();
        var finalizers = volume.Metadata?.Finalizers ?? [];
        if (!volume.IsBeingDeleted)
        {
            if (!deletes || volume.Status?.Phase != "Released") return;
            var unchanged = new Preconditions { Uid = volume.Uid, ResourceVersion = volume.ResourceVersion };
            await client.DeleteAsync(null, volume.Name, new DeleteOptions { Preconditions = unchanged }, cancellationToken);
            // A manually recreated volume may lack the finalizer, and is then not reconciled after its deletion.
            if (!finalizers.Contains(VolumePlan.Finalizer)) _folders.Delete(volume.Name);
            return;
        }

        if (volume.Status?.Phase == "Bound" || !finalizers.Contains(VolumePlan.Finalizer)) return;
        if (deletes && !_folders.TryDelete(volume.Name, DeletionTurn, _time))
        {
            _queue.Add(volume.Key);
            return;
        }

        await client.UpdateFinalizerAsync(
            volume with { Metadata = volume.Metadata! with { Finalizers = [.. finalizers.Where(f => f != VolumePlan.Finalizer)] } },
            VolumePlan.Finalizer, cancellationToken);
        if (deletes) _log.Deleted(volume.Name);
    }
}
