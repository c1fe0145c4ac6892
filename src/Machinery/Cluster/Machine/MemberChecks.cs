using System.Net;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>What only a machine of <c>mk init</c> or <c>mk join</c> has to have: its address, and name servers that pods can reach.
/// </summary>
public static class MemberChecks
{
    /// <summary>The servers behind systemd-resolved.</summary>
    private const string ResolvedFile = "/run/systemd/resolve/resolv.conf";

    /// <summary>The file that pods get in place of <c>/etc/resolv.conf</c>; null if that will do, or there is no better one.</summary>
    public static string? FindResolvConf() => NameServers.Read().NeedResolver && File.Exists(ResolvedFile) ? ResolvedFile : null;

    internal static async Task<IEnumerable<MachineProblem>> FindAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        var machine = cluster.Spec.Machine!;
        var isNew = !File.Exists(cluster.Paths.SpecFile);
        var isAlone = !isNew && machine.IsControlPlane && ControlPlaneList.Load(cluster.Paths).Machines.Count <= 1;
        List<MachineProblem> problems = [];
        if (!MachineIdentity.HasAddress(machine.Address))
            problems.Add(new(true, $"this machine does not have the address {machine.Address}", "The other machines look for it there.",
                ClusterSpec.Load(cluster.Paths)?.Machine?.Address != machine.Address ? "name one of its addresses with --address"
                    : AddressFix(machine, isAlone)));
        else if (isAlone && machine.ApiAddress is { } api
            && MachineNetwork.EthernetSubnet(machine.Address)?.Contains(IPAddress.Parse(api)) != true)
            problems.Add(new(false, $"the API address {api} is not in the subnet of this machine", "No machine answers for it.",
                "choose another, or none: mk init --api-address IP"));
        // The routes of a member include those of its own pod network.
        if (!isNew) return problems;
        MachineNetwork.CheckPool(machine.LoadBalancerPool);
        var overlaps = NetworkChecks.Overlaps(cluster.Plan, await NetworksInUse.RoutedAsync(cancellationToken).ConfigureAwait(false),
            isNew);
        problems.AddRange(overlaps.Select(p => cluster.IsJoin ? p with { Fix = "remove the other network, and repeat `mk join`" } : p));
        if ((machine.ResolvConf ?? FindResolvConf()) is null && !NameServers.Read().Addresses.Any(NameServers.IsReachableFromPods))
            problems.Add(new(false, "the name servers of this machine listen only on its loopback address",
                "Pods cannot resolve names outside the cluster.", "give --resolv-conf a file that names other servers"));
        return problems;
    }

    private static string AddressFix(MachineSpec machine, bool isAlone) => "give it that address again, and make it a fixed one; or "
        + (isAlone ? "move the cluster to the new one: mk init --address NEW"
            : $"run `mk leave {machine.Name}` on another machine of the control plane, then `mk reset` here, and join again");
}
