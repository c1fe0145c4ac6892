using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>What a path leads to.</summary>
internal enum PathKind
{
    StorePeer,
    StoreClient,
    ApiServer,
    Kubelet,
    Agent,
}

/// <summary>A connection that the cluster needs. It is tried on <paramref name="FromNode"/>.</summary>
/// <param name="From">The name of the process that opens it, or of the node if any of its processes and pods may.</param>
/// <param name="To">The name of the process that accepts it.</param>
internal sealed record PlannedPath(PathKind Kind, string From, string FromNode, string To, string ToNode, Trial Trial);

internal sealed record TriedPath(PlannedPath Path, TrialResult Result);

/// <summary>Derives the connections between the cluster's own processes from where those processes are. Pure.</summary>
internal static class PathPlan
{
    private static readonly (PathKind Kind, ProcessKind From, ProcessKind To)[] Needs =
    [
        (PathKind.StorePeer, ProcessKind.Store, ProcessKind.Store),
        (PathKind.StoreClient, ProcessKind.ApiServer, ProcessKind.Store),
        (PathKind.ApiServer, ProcessKind.Kubelet, ProcessKind.ApiServer),
        (PathKind.Kubelet, ProcessKind.ApiServer, ProcessKind.Kubelet),
        (PathKind.Agent, ProcessKind.ApiServer, ProcessKind.Agent),
    ];

    /// <summary>Leaves out connections within a node, and those of a process that is known to be down or cut off.</summary>
    public static List<PlannedPath> Of(Facts facts)
    {
        var absent = facts.Machines.Where(m => m.Failure.Length > 0 || m.IsRemoved || m.IsJoining).Select(m => m.Name).ToHashSet();
        var ends = facts.Processes.Where(p => p is { State: "running", Faults: [] } && Problems.Responds(p) && !absent.Contains(p.Machine))
            .ToLookup(p => p.Process.Kind);
        return
        [
            .. from need in Needs
               from source in ends[need.From]
               from target in ends[need.To]
               let fromNode = facts.PlaceOf(source)
               let toNode = facts.PlaceOf(target)
               where fromNode != toNode
               let name = need.Kind is PathKind.ApiServer or PathKind.Agent ? fromNode : source.Process.Name
               select new PlannedPath(need.Kind, name, fromNode, target.Process.Name, toNode, TrialOf(need.Kind, target, facts)),
        ];
    }

    private static Trial TrialOf(PathKind kind, ProcessStatus target, Facts facts)
    {
        var machine = facts.Machines.FirstOrDefault(m => m.Name == target.Machine);
        if (machine is null && kind == PathKind.ApiServer)
        {
            var server = new Uri(target.Process.Address);
            return new Trial(TrialKind.Connect, server.Host, server.Port);
        }

        return new Trial(TrialKind.Connect, machine?.Machine.Address ?? facts.Plan.NodeIp(target.Process.RunsOn), kind switch
        {
            PathKind.StorePeer => ControlPlaneAddresses.StorePeerPort,
            PathKind.StoreClient => ControlPlaneAddresses.StoreClientPort,
            PathKind.ApiServer => ClusterNetwork.LoadBalancerPort,
            PathKind.Kubelet => MachinePorts.Kubelet,
            _ => MachineSpec.AgentPort,
        });
    }
}
