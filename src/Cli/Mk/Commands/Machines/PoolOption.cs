using System.CommandLine;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Network;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>Where Services of type LoadBalancer get their addresses.</summary>
internal sealed class PoolOption : Option<string[]>
{
    private const string Nodes = "nodes";

    public PoolOption() : base("--load-balancer-pool")
    {
        Description = "free addresses for Services of type LoadBalancer, such as 192.168.1.240-192.168.1.250; "
            + $"{Nodes} (default) uses those of the nodes; none removes them";
        HelpName = "CIDR|RANGE";
    }

    public MachineSpec Apply(ParseResult result, MachineSpec machine) =>
        (result.GetValue(this) ?? []).SelectMany(list => list.Split(',')).ToArray() switch
        {
            [] => machine,
            [Nodes] => machine with { LoadBalancersOnNodes = true, LoadBalancerPool = [] },
            var pools when pools.Contains(Nodes) => throw new CommandException($"{Name} {Nodes} cannot be combined with other values"),
            var pools => machine with
            {
                LoadBalancersOnNodes = false,
                LoadBalancerPool = [.. pools.Except(["none"]).SelectMany(AddressPools.Networks).Distinct()],
            },
        };
}
