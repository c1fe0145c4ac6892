using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>What must hold before a join changes anything, on this machine or in the cluster.</summary>
internal static class JoinChecks
{
    /// <exception cref="CommandException">The machine cannot join.</exception>
    public static async Task RunAsync(DiscoveredCluster cluster, Member member, CancellationToken cancellationToken)
    {
        var (machine, record) = (member.Machine, cluster.Record);
        RequireFit(record, machine, member.Paths);
        await using var client = cluster.Connect();
        if (await client.Resource<Node>().FindAsync(null, machine.Name, cancellationToken) is not null) throw NameTaken(machine.Name);
        if (machine.IsControlPlane)
        {
            int[] ports = [ClusterNetwork.LoadBalancerPort, ControlPlaneAddresses.StoreClientPort, ControlPlaneAddresses.StorePeerPort];
            await Task.WhenAll(record.ControlPlane.SelectMany(m =>
                ports.Select(p => ClusterDiscovery.ReachAsync(m.Address, p, cancellationToken))));
            return;
        }

        // The address that the user gave may be that of a load balancer. The node will use those of the machines, and one is enough.
        var attempts = record.ControlPlane
            .Select(m => ClusterDiscovery.ReachAsync(m.Address, ClusterNetwork.LoadBalancerPort, cancellationToken)).ToList();
        await foreach (var attempt in Task.WhenEach(attempts))
            if (attempt.IsCompletedSuccessfully) return;
        await Task.WhenAll(attempts);
    }

    /// <summary>The checks that need no connection.</summary>
    /// <exception cref="CommandException">The machine does not fit the cluster.</exception>
    public static void RequireFit(ClusterRecord record, MachineSpec machine, ClusterPaths paths)
    {
        if (record.Settings.CompareVersion(machine.Version) != 0)
            throw new CommandException($"this machine has version {machine.Version} of MiniKube, but the cluster has version "
                + $"{record.Settings.Version}; install the same release, or upgrade the cluster first");
        RequireSameFolder(record.Settings, paths);
        if (record.ControlPlane.Any(m => m.Name == machine.Name)) throw NameTaken(machine.Name);
        if (record.ControlPlane.FirstOrDefault(m => m.Address == machine.Address) is { } owner)
            throw new CommandException($"{machine.Address} is the address of {owner.Name}; if that machine is gone, "
                + $"run this on another machine of the control plane: mk leave {owner.Name}");
        if (machine.IsControlPlane && record.ControlPlane.Count >= ControlPlaneList.MaxMachines)
            throw new CommandException(
                $"the control plane already has {ControlPlaneList.MaxMachines} machines, and more would only slow it");
    }

    /// <summary>A worker gets no certificate for a name or an address that the API servers have.</summary>
    /// <exception cref="CommandException">One of these would take that of a worker.</exception>
    public static async Task RequireFreeNamesAsync(KubeClient admin, ClusterRecord record, IReadOnlyList<string> tlsSans,
        CancellationToken cancellationToken)
    {
        if (!tlsSans.Except(record.Settings.TlsSans).Any()) return;
        RequireFreeNames(record, tlsSans, (await admin.Resource<Node>().ListAsync(null, null, cancellationToken)).Items);
    }

    internal static void RequireFreeNames(ClusterRecord record, IReadOnlyList<string> tlsSans, IEnumerable<Node> nodes)
    {
        var changed = record with { Settings = record.Settings with { TlsSans = tlsSans } };
        foreach (var worker in nodes.ExceptBy(record.ControlPlane.Select(m => m.Name), node => node.Name))
            if (worker.InternalIPs.Prepend(worker.Name).FirstOrDefault(changed.IsServerName) is { } taken)
                throw new CommandException($"--tls-san must not include {taken}, which belongs to the worker {worker.Name}");
    }

    public static void RequireSameFolder(ClusterSettings settings, ClusterPaths paths)
    {
        if (settings.StateFolder != paths.Root)
            throw new CommandException(
                $"all machines of this cluster have the same state folder; add --state {Installation.Quote(settings.StateFolder)}");
    }

    private static CommandException NameTaken(string name) => new($"the cluster already has a node with the name {name}; choose another "
        + $"with --name. If that machine is gone, run this on a machine of the control plane: mk leave {name}");
}
