using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Devices;

namespace MiniKube.Node.Simulator.Running;

/// <summary>Plays the driver of the GPUs: keeps a ResourceSlice for each node, and creates the DeviceClass.</summary>
internal sealed class GpuSlices
{
    private readonly KubeClient _client;
    private readonly string _pool;

    /// <summary>Null unless GPUs are published in slices.</summary>
    private readonly SharedInformer<ResourceSlice>? _watch;

    /// <param name="changed">Gets the name of a node whose slice has changed.</param>
    public GpuSlices(SimulatorOptions options, Connections connections, Action<string> changed)
    {
        (_client, _pool) = (connections.Own, options.Pool);
        if (SimulatedGpus.Parse(options.Gpus) is not { Resource: null }) return;
        _watch = connections.Informers.For<ResourceSlice>(labelSelector: Own.LabelSelector, startsCurrent: true);
        _watch.AddHandler(Changed, (_, slice) => Changed(slice), Changed);

        void Changed(ResourceSlice slice) => changed(slice.Spec?.NodeName ?? "");
    }

    private ListOptions Own => new() { LabelSelector = $"{SimulatorKeys.Pool}={_pool}" };

    /// <summary>Creates the class, or removes what an earlier start with GPUs has left.</summary>
    /// <exception cref="ConfigurationException">The API server refuses the class.</exception>
    public Task InstallAsync(CancellationToken cancellationToken) => _watch is null
        ? Task.WhenAll(RemoveAllAsync<ResourceSlice>(cancellationToken), RemoveAllAsync<DeviceClass>(cancellationToken))
        : CreateClassAsync(cancellationToken);

    /// <returns>False if the cache was behind. Its next event causes another call.</returns>
    public async Task<bool> PublishAsync(SimulatedNode simulated, KubeNode node, NodeGpus gpus, CancellationToken cancellationToken)
    {
        if (_watch is null) return true;
        await _watch.WaitForSyncAsync(cancellationToken);
        var stored = _watch.Lister.Get(GpuPlan.SliceName(node.Name));
        if (simulated.Published == (gpus, stored?.Metadata?.ResourceVersion)) return true;
        var (slices, wanted) = (_client.Resource<ResourceSlice>(), GpuPlan.Slice(node, gpus, stored));

        // After a change of health, a slice that looks right may be one from before the last write.
        var isCurrent = (simulated.Published.Gpus ?? gpus) == gpus && stored?.ControllerRef?.Uid == node.Uid
            && Statuses.Same(stored.Spec, wanted.Spec! with { Pool = stored.Spec?.Pool });
        try
        {
            var written = stored is null ? await slices.CreateAsync(wanted, cancellationToken)
                : isCurrent ? stored : await slices.UpdateAsync(wanted, cancellationToken);
            simulated.Published = (gpus, written.Metadata?.ResourceVersion);
            return true;
        }
        catch (StatusException e) when (e.IsAlreadyExists || e.IsConflict || e.IsNotFound)
        {
            return false;
        }
    }

    /// <summary>Deletes the slice of a node that is gone. The cluster may have no garbage collector.</summary>
    public async Task WithdrawAsync(string node, CancellationToken cancellationToken)
    {
        if (_watch?.Lister.Get(GpuPlan.SliceName(node)) is not { } slice) return;
        try
        {
            await _client.Resource<ResourceSlice>().DeleteAsync(null, slice.Name, null, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // The garbage collector was faster.
        }
    }

    private async Task CreateClassAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _client.Resource<DeviceClass>().CreateAsync(GpuPlan.Class(_pool), cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // It keeps the changes that users have made.
        }
        catch (StatusException e)
        {
            throw new ConfigurationException($"--gpus: cannot create the DeviceClass {NodeGpus.Driver} in resource.k8s.io/v1: {e.Message}");
        }
    }

    private async Task RemoveAllAsync<T>(CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        try
        {
            if ((await _client.Resource<T>().ListAsync(null, Own, cancellationToken)).Items.Count > 0)
                await _client.Resource<T>().DeleteCollectionAsync(null, Own, null, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsForbidden)
        {
            // Nodes without GPUs do not need this API.
        }
    }
}
