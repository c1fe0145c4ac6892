using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.Node.Simulator.Storage;

/// <summary>Creates, grows and deletes volumes that exist only as objects. Its queue has claims (<c>namespace/name</c>) and volumes
/// (<c>name</c>).</summary>
internal sealed class Provisioner
{
    private const int Workers = 4;

    private readonly KubeClient _client;
    private readonly IEventRecorder _events;
    private readonly ILogger _log;
    private readonly WorkQueue<string> _queue;
    private readonly SharedInformer<PersistentVolumeClaim> _claims;
    private readonly SharedInformer<PersistentVolume> _volumes;
    private readonly SharedInformer<StorageClass> _classes;

    /// <summary>The last failure of each pending claim. It is recorded only once.</summary>
    private readonly ConcurrentDictionary<string, (string Uid, string Why)> _failures = new(StringComparer.Ordinal);

    public Provisioner(KubeClient client, InformerFactory informers, IEventRecorder events, TimeProvider time, ILogger log)
    {
        (_client, _events, _log, _queue) = (client, events, log, new WorkQueue<string>(time));
        _classes = informers.For<StorageClass>(startsCurrent: true);
        (_claims, _volumes) = (informers.For<PersistentVolumeClaim>(), informers.For<PersistentVolume>());
        Sources = new DataSources(client, _claims, _volumes, time, _queue.Add);
        _claims.AddHandler(claim => ClaimChanged(claim.Key), (_, claim) => ClaimChanged(claim.Key), claim => ClaimChanged(claim.Key));
        _volumes.AddHandler(VolumeChanged, (_, volume) => VolumeChanged(volume));
        _classes.AddHandler(added =>
        {
            foreach (var claim in _claims.Lister.List().Where(c => c.StorageClass == added.Name)) _queue.Add(claim.Key);
        });
    }

    public DataSources Sources { get; }

    /// <param name="name">Empty for none.</param>
    public async Task EnsureDefaultClassAsync(string name, CancellationToken cancellationToken)
    {
        if (name.Length == 0) return;
        await _classes.WaitForSyncAsync(cancellationToken);
        if (_classes.Lister.List().Any(c => c.IsDefault || c.Name == name)) return;
        await TryCreateAsync(VolumePlan.DefaultClass(name), cancellationToken);
    }

    public Task RunAsync(CancellationToken cancellationToken) =>
        ReconcileLoop.RunAsync(_queue, Workers, ReconcileAsync, _log, cancellationToken);

    private void VolumeChanged(PersistentVolume volume)
    {
        _queue.Add(volume.Key);
        if (volume.Spec?.ClaimRef is { } claim) ClaimChanged($"{claim.Namespace}/{claim.Name}");
    }

    private void ClaimChanged(string key)
    {
        _queue.Add(key);
        Sources.ClaimChanged(key);
    }

    private Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        var claim = _claims.Lister.Get(key);
        if (claim is { IsBeingDeleted: false, Spec.VolumeName: null or "" }) return ProvisionAsync(claim, cancellationToken);
        Sources.Forget(key);
        _failures.TryRemove(key, out _);
        return claim switch
        {
            null => ReclaimAsync(_volumes.Lister.Get(key), cancellationToken),
            { IsBeingDeleted: false, Spec.VolumeName: { } bound } => GrowAsync(claim, _volumes.Lister.Get(bound), cancellationToken),
            _ => Task.CompletedTask,
        };
    }

    private async Task ProvisionAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken)
    {
        if (_classes.Lister.Get(claim.StorageClass) is not { } storageClass || !VolumePlan.IsWanted(claim, storageClass)) return;
        if (_volumes.Lister.Get(VolumePlan.NameFor(claim)) is not null) return;
        if (DataSources.NeedsPopulator(claim))
        {
            _events.Event(claim, "Normal", "Provisioning", "Assuming an external populator will provision the volume");
        }
        else if ((VolumePlan.WhyImpossible(claim) ?? await Sources.WhyUnusableAsync(claim, cancellationToken)) is { } why)
        {
            if (_failures.GetValueOrDefault(claim.Key) == (claim.Uid, why)) return;
            _failures[claim.Key] = (claim.Uid, why);
            RecordAttempt(claim, "Warning", "ProvisioningFailed",
                $"failed to provision volume with StorageClass \"{storageClass.Name}\": {why}");
        }
        else if (await TryCreateAsync(VolumePlan.Create(claim, storageClass), cancellationToken))
        {
            RecordAttempt(claim, "Normal", "ProvisioningSucceeded", $"Successfully provisioned volume {VolumePlan.NameFor(claim)}");
        }
    }

    private void RecordAttempt(PersistentVolumeClaim claim, string type, string reason, string message)
    {
        _events.Event(claim, "Normal", "Provisioning", $"External provisioner is provisioning volume for claim \"{claim.Key}\"");
        _events.Event(claim, type, reason, message);
    }

    private async Task GrowAsync(PersistentVolumeClaim claim, PersistentVolume? volume, CancellationToken cancellationToken)
    {
        if (volume is null || !VolumePlan.IsOurs(volume) || !volume.IsReservedFor(claim)) return;
        if (claim.Status is not { Phase: "Bound" } status) return;
        if (volume.StorageCapacity < claim.RequestedStorage)
        {
            var grown = volume with { Spec = volume.Spec! with { Capacity = VolumePlan.SizeFor(claim) } };
            await _client.Resource<PersistentVolume>().UpdateAsync(grown, cancellationToken);
        }
        else if ((status.Capacity?.GetValueOrDefault("storage", Quantity.Zero) ?? Quantity.Zero) < claim.RequestedStorage)
        {
            var grown = claim with { Status = status with { Capacity = volume.Spec?.Capacity } };
            await _client.Resource<PersistentVolumeClaim>().UpdateStatusAsync(grown, cancellationToken);
            _events.Event(claim, "Normal", "VolumeResizeSuccessful", $"Resized volume {volume.Name} to {volume.StorageCapacity}");
        }
    }

    private async Task ReclaimAsync(PersistentVolume? volume, CancellationToken cancellationToken)
    {
        if (volume is not { IsBeingDeleted: false, Status.Phase: "Released", Spec.PersistentVolumeReclaimPolicy: "Delete" }) return;
        if (!VolumePlan.IsOurs(volume)) return;
        var unchanged = new DeleteOptions { Preconditions = new() { Uid = volume.Uid, ResourceVersion = volume.ResourceVersion } };
        await _client.Resource<PersistentVolume>().DeleteAsync(null, volume.Name, unchanged, cancellationToken);
    }

    /// <returns>False if the object exists.</returns>
    private async Task<bool> TryCreateAsync<T>(T wanted, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        try
        {
            await _client.Resource<T>().CreateAsync(wanted, cancellationToken);
            return true;
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            return false;
        }
    }
}
