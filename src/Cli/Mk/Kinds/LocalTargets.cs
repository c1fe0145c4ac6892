using MiniKube.Cli.Mk.Commands;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>All nodes and processes are in this state folder.</summary>
internal class LocalTargets : IKindTargets
{
    public virtual IEnumerable<string> NodeNames(ClusterPlan plan, string verb) => plan.NodeNumbers.Select(plan.NodeName);

    public virtual bool HasNodesElsewhere(LocalCluster cluster) => false;

    public virtual void RequireOwn(LocalCluster cluster, string verb, params IEnumerable<string> names)
    {
    }

    public virtual void RequireSeparable(LocalCluster cluster, string name, string other)
    {
    }

    public virtual IEnumerable<ClusterProcess> ProcessesOf(LocalCluster cluster, string verb, string name) => cluster.ProcessesOf(name);

    public virtual string[] NodesWithoutProcesses(LocalCluster cluster, IEnumerable<string> names) => [];

    public virtual string? FindLogByShortName(LocalCluster cluster, string name) => null;

    public virtual NodeShell ShellOf(ClusterSpec spec, int node)
    {
        var ns = ClusterNetwork.NodeNamespace(node);
        if (!File.Exists("/run/netns/" + ns)) throw new CommandException("the cluster is not running; start it with `mk up`");
        return new NodeShell(["nsenter", .. NodeMounts.Enter(ns), .. NodeMounts.WithHostName(node)], NodeShell.AllTools,
            ClusterNetwork.IsControlPlaneNode(node));
    }

    public virtual string? DefaultRuntimeEndpoint(ClusterPaths paths) => null;
}
