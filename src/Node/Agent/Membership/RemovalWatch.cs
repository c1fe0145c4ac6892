using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Node.Agent.Logging;

namespace MiniKube.Node.Agent.Membership;

/// <summary>Stops the API server and the store member of a machine that the cluster has removed. Two such machines would otherwise run
/// the old store, take the API address, and acknowledge writes that the cluster never sees. Their data stays.</summary>
internal sealed class RemovalWatch(LocalCluster cluster, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await CheckAsync(cancellationToken);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                log.UpkeepFailed("state of the membership", e.Message);
            }

            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var servers = ((string[])["apiserver", "store"]).Select(cluster.Process).Where(process => !process.IsStopped).ToList();
        if (servers.Count == 0) return;
        if (await RemovalCheck.FindServerAsync(cluster.Spec.Machine!, cluster.Paths, cancellationToken) is not { } other) return;
        log.MachineRemoved(other.Host);
        foreach (var server in servers) await server.StopAsync(cancellationToken);
    }
}
