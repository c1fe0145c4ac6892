using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Observation.Checkups;
using MiniKube.Node.Agent.Logging;

namespace MiniKube.Node.Agent;

/// <summary>Renews the certificates that are due, and restores the firewall rules, routes and kernel settings that others have undone.
/// After a boot, it checks the cluster's own images. None of these waits for another,
/// because a renewal can hang while the API is away.</summary>
internal sealed class MachineUpkeep(ClusterPaths paths, KubeClient node, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromMinutes(1), RepairInterval = TimeSpan.FromSeconds(15);

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(KeepCertificatesAsync(cancellationToken), KeepRulesAsync(cancellationToken), KeepImagesAsync(cancellationToken));

    private async Task KeepImagesAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await TryAsync("images", (_, stop) => new MachineImages(paths, time).CheckAfterBootAsync(stop), cancellationToken);
            await Task.Delay(RenewalInterval, time, cancellationToken);
        }
    }

    private async Task KeepCertificatesAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await TryAsync("certificates", RenewAsync, cancellationToken);
            await Task.Delay(RenewalInterval, time, cancellationToken);
        }
    }

    private async Task KeepRulesAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await TryAsync("default route", (_, stop) => Task.Run(Uplink.RememberGateway, stop), cancellationToken);
            await Task.Delay(RepairInterval, time, cancellationToken);
            await TryAsync("firewall rules", RestoreRulesAsync, cancellationToken);
        }
    }

    private async Task RenewAsync(ClusterSpec spec, CancellationToken cancellationToken)
    {
        var cluster = new LocalCluster(MachineKind.Definition, spec, paths, time);
        if (await new MachineCertificates(cluster).RenewDueAsync(node, cancellationToken)) log.CertificatesRenewed();
    }

    private async Task RestoreRulesAsync(ClusterSpec spec, CancellationToken cancellationToken)
    {
        MachineKernel.RaiseLimits();
        if (await MachineFirewall.FindDamageAsync(spec, paths, cancellationToken) is not { Length: > 0 } damage) return;
        await MachineFirewall.OpenAsync(spec, paths, cancellationToken);
        log.RulesRestored(damage);
    }

    private async Task TryAsync(string what, Func<ClusterSpec, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        try
        {
            if (ClusterSpec.Load(paths) is { } spec) await work(spec, cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            log.UpkeepFailed(what, e.Message);
        }
    }
}
