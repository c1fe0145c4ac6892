using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>Where Services of type LoadBalancer get their addresses.</summary>
internal sealed class PoolOption : Option<string[]>
{
    private const string Nodes = "nodes";

    public PoolOption() : base("--load-balancer-pool")
    {
        Description = "free addresses for Services of type LoadBalancer, such as 192.168.1.240-192.168.1.250; "
            + $"adds to the earlier ones, `RANGE-` removes some, and `none` all; {Nodes} (default) uses those of the nodes";
        HelpName = "CIDR|RANGE";
    }

    public MachineSpec Apply(ParseResult result, MachineSpec machine)
    {
        var values = ListChange.Split(result.GetValue(this));
        if (values is [Nodes])
            return machine with { LoadBalancersOnNodes = true, LoadBalancerPool = [] };

        if (values.Contains(Nodes))
            throw new CommandException($"{Name} {Nodes} cannot be combined with other values");

        return machine with
        {
            LoadBalancersOnNodes = machine.LoadBalancersOnNodes && values.TrueForAll(ListChange.IsRemoval),
            LoadBalancerPool = PoolChange.Apply(machine.LoadBalancerPool, values),
        };
    }
}
