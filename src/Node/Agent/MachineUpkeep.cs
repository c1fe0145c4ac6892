using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Node.Agent;

/// <summary>Once a minute, renews the certificates that are due, and restores the rules that a reload of the firewall has removed.
/// </summary>
internal sealed class MachineUpkeep(ClusterPaths paths, KubeClient node, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await TryAsync("certificates", RenewAsync, cancellationToken);
            await Task.Delay(Interval, time, cancellationToken);
            await TryAsync("firewall rules", RestoreRulesAsync, cancellationToken);
        }
    }

    private async Task RenewAsync(ClusterSpec spec, CancellationToken cancellationToken)
    {
        if (await new MachineCertificates(spec, paths, time).RenewDueAsync(node, cancellationToken)) log.CertificatesRenewed();
    }

    private async Task RestoreRulesAsync(ClusterSpec spec, CancellationToken cancellationToken)
    {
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
