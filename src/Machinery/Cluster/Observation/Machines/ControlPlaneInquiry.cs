using System.Security.Cryptography;
using System.Text.Json;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Observation.Machines;

/// <summary>Asks the other machines of the control plane about this one, without any process of this machine.</summary>
/// <param name="cluster">A machine.</param>
public sealed class ControlPlaneInquiry(LocalCluster cluster)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>The addresses of the machines that are known to have joined the control plane, and this one's if it has that role.
    /// </summary>
    public IReadOnlyList<string> ReadAddresses()
    {
        var labeled = new KnownMachines(cluster).Read().Where(m => m.IsControlPlane).Select(m => m.Address);
        try
        {
            return [.. labeled.Union(ControlPlaneList.Load(cluster.Paths).Machines.Select(m => m.Address))];
        }
        catch (JsonException)
        {
            return [.. labeled];
        }
    }

    /// <summary>Whether any of them refuses this machine's node, as after <c>mk leave NAME</c>. All are asked, because machines that were
    /// removed together can still run the old store.</summary>
    public async Task<bool> IsLockedOutAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);
        var others = ReadAddresses().Where(address => address != cluster.Spec.Machine!.Address);
        var refusals = await Task.WhenAll(others.Select(address => RefusesAsync(address, limit.Token))).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return refusals.Contains(true);
    }

    private async Task<bool> RefusesAsync(string address, CancellationToken limit)
    {
        var name = cluster.Spec.Machine!.Name;
        try
        {
            await using var node = KubeClient.FromConfig(KubeConfigFile.Load(cluster.Paths.Kubeconfig($"kubelet-{name}")) with
            {
                Server = new Uri($"https://{address}:{ClusterNetwork.LoadBalancerPort}"),
                TlsServerName = "kubernetes",
            });
            await node.Resource<Node>().GetAsync(null, name, limit).ConfigureAwait(false);
            return false;
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException or OperationCanceledException
            or KubeConfigException or CryptographicException)
        {
            return e is StatusException refusal && Departures.IsLockedOut(refusal);
        }
    }
}
