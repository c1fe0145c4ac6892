using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>What a start does about the difference between the saved spec and the new one.</summary>
internal sealed partial class ClusterStarter
{
    /// <exception cref="ClusterException">The new plan cannot replace the saved one.</exception>
    internal void RequireChangeable(ClusterSpec saved)
    {
        _plan.RequireCompatible(saved);
        var fits = _spec.Stores == saved.Stores || (_spec.Stores > saved.Stores && _spec.StoresGrowingFrom is not null);
        var changed = !fits ? $"the number of stores cannot be changed from {saved.Stores} to {_spec.Stores}"
            : saved.Layout != _spec.Layout ? $"the layout cannot be changed from {saved.Layout} to {_spec.Layout}"
            : saved.DualStack != _spec.DualStack ? $"dual stack cannot be switched {(_spec.DualStack ? "on" : "off")}"
            : ClusterRanges.All.Where(r => r.Get(saved) != r.Get(_spec))
                .Select(r => $"the network of {r.Of} cannot be changed from {r.Get(saved)} to {r.Get(_spec)}").FirstOrDefault();
        if (changed is not null)
            throw new ClusterException($"{changed}; stop this cluster with `mk down`, which keeps its data, and start another with --state DIR");
        if ((saved.Tracing ?? true) != (_spec.Tracing ?? true) && cluster.Processes.Any(p => p.IsRunning))
            throw new ClusterException("to change --tracing, run `mk down` first, which keeps the data");
        foreach (var mirror in (_spec.RegistryMirrors ?? []).Except(saved.RegistryMirrors ?? []).Select(RegistryMirror.Parse))
            foreach (var n in _plan.NodeNumbers) mirror.RequireWritable(ContainerdProcess.RegistryFolder(n, _paths));

        // No command would find them any more, neither `mk status` nor `mk down`.
        var surplus = cluster.With(saved).Processes
            .Where(p => p.IsRunning && cluster.Processes.All(other => other.Name != p.Name))
            .Select(p => p.Name)
            .ToList();
        if (surplus.Count > 0)
            throw new ClusterException($"to remove {string.Join(", ", surplus)} from the cluster, run `mk down` first");
    }

    /// <summary>A cluster without an encryption key gets one. An API server that went on running without it could not read the Secrets
    /// that the others write, and the console would restart API servers without it.</summary>
    private async Task StopServersWithoutKeyAsync(CancellationToken cancellationToken)
    {
        if (File.Exists(_paths.EncryptionConfig)) return;
        foreach (var process in cluster.Processes.Where(p => p.Spec.Kind is ProcessKind.ApiServer or ProcessKind.Console && p.IsRunning))
            await process.StopAsync(StopGrace, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A console that listens on another port than the new one is stopped, so that it is started with the new one.</summary>
    private async Task ConfigureConsoleAsync(ClusterSpec? saved, CancellationToken cancellationToken)
    {
        if (cluster.Processes.FirstOrDefault(p => p.Spec.Kind == ProcessKind.Console) is not { } console) return;
        if (saved is not null && saved.ConsolePort != _spec.ConsolePort)
            await console.StopAsync(StopGrace, cancellationToken).ConfigureAwait(false);
        // The console writes a new one when it starts. The file stays, and with it its owner.
        if (!console.IsRunning) PemFiles.WritePrivate(_paths.ConsoleToken, "");
    }

    /// <summary>Proxies are started again in the new mode. They remove the rules of the old one when they have written their own.
    /// Kubelets are started again with their new share of the process IDs, or with the resolver. That does not restart their pods.
    /// </summary>
    private Task<bool[]> StopOutdatedAsync(ClusterSpec saved, CancellationToken cancellationToken) => Task.WhenAll(cluster.Processes
        .Where(p => (p.Spec.Kind == ProcessKind.Proxy && saved.ProxyMode != _spec.ProxyMode)
            || Component.Differs(p.Spec.Kind, saved, _spec)
            || (ClusterLayout.HasTenancy(p.Spec.Kind) && saved.MultiTenant != _spec.MultiTenant)
            || (p.Spec.Kind is ProcessKind.Proxy or ProcessKind.CloudControllerManager
                && Array.Exists([OptionalParts.Proxy, OptionalParts.LoadBalancer], p => saved.IsDisabled(p) != _spec.IsDisabled(p)))
            || (p.Spec.Kind == ProcessKind.Kubelet
                && (cluster.With(saved).Plan.NodeNumbers.Count, saved.HasResolver) != (_plan.NodeNumbers.Count, _spec.HasResolver)))
        .Select(p => p.StopAsync(StopGrace, cancellationToken)));
}
