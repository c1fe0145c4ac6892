using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>Finds out whether the cluster has gone on without a machine of its control plane. The machine's own store cannot tell: with
/// another one that a recovery has left out, it has a quorum of the old store.</summary>
public static class RemovalCheck
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    /// <summary>Asks all other machines of the control plane.</summary>
    /// <returns>An API server that is ready, and whose cluster has removed this machine; null if none says so.</returns>
    public static async Task<Uri?> FindServerAsync(MachineSpec machine, ClusterPaths paths, CancellationToken cancellationToken)
    {
        if (!machine.IsControlPlane || JoinMarker.Exists(paths)) return null;
        var answers = await Task.WhenAll(ControlPlaneList.Load(paths).Machines.Where(m => m.Name != machine.Name).Select(async other =>
        {
            var server = new Uri($"https://{other.Address}:{ClusterNetwork.LoadBalancerPort}");
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(Timeout);
            await using var admin = KubeClient.FromConfig(KubeConfigFile.Load(paths.AdminKubeconfig) with { Server = server });
            return await HasRemovedAsync(admin, machine, limit.Token).ConfigureAwait(false) ? server : null;
        })).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return Array.Find(answers, server => server is not null);
    }

    /// <summary>A missing entry alone proves nothing, because the record may have been deleted and written again. A server that is not
    /// ready may answer from an old cache.</summary>
    internal static async Task<bool> HasRemovedAsync(KubeClient admin, MachineSpec machine, CancellationToken limit)
    {
        try
        {
            if (await ClusterRecord.FindAsync(admin, limit).ConfigureAwait(false) is not { } record) return false;
            var isRemoved = record.ControlPlane.FirstOrDefault(m => m.Name == machine.Name) is { } namesake
                ? namesake.Address != machine.Address
                : await Departures.HasLeftAsync(admin, machine.Name, limit).ConfigureAwait(false);
            return isRemoved
                && (await admin.Raw.SendAsync(HttpMethod.Get, "/readyz", null, null, null, limit).ConfigureAwait(false)).IsSuccess;
        }
        catch (Exception e) when (e is HttpRequestException or StatusException or IOException or OperationCanceledException
            or ClusterException)
        {
            return false;
        }
    }
}
