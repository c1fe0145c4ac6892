using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>What the names of nodes and processes on a command line stand for, and how these are reached.</summary>
internal interface IKindTargets
{
    /// <summary>The nodes to offer for the completion of a command.</summary>
    IEnumerable<string> NodeNames(ClusterPlan plan, string verb);

    /// <summary>Whether the cluster has nodes that commands cannot reach from here.</summary>
    bool HasNodesElsewhere(LocalCluster cluster);

    /// <param name="verb">What was typed before the names, such as <c>kill</c>.</param>
    /// <exception cref="CommandException">A name is that of another machine, or of one of its processes.</exception>
    void RequireOwn(LocalCluster cluster, string verb, params IEnumerable<string> names);

    /// <exception cref="CommandException">The two are on different machines, and one is only a process.</exception>
    void RequireSeparable(LocalCluster cluster, string name, string other);

    /// <summary>The processes that a command acts on, in order.</summary>
    IEnumerable<ClusterProcess> ProcessesOf(LocalCluster cluster, string verb, string name);

    /// <summary>Those of the names that are killed and started through the API.</summary>
    string[] NodesWithoutProcesses(LocalCluster cluster, IEnumerable<string> names);

    /// <summary>The log file for a name such as <c>proxy</c>; null if it stands for no process.</summary>
    string? FindLogByShortName(LocalCluster cluster, string name);

    /// <exception cref="CommandException">The node does not exist at the moment.</exception>
    NodeShell ShellOf(ClusterSpec spec, int node);

    /// <summary>The container runtime that <c>mk crictl</c> uses outside <c>mk ssh</c>; null if there is none.</summary>
    string? DefaultRuntimeEndpoint(ClusterPaths paths);
}

/// <summary>How <c>mk ssh</c> opens a shell on a node.</summary>
/// <param name="Enter">The words that run the command after them on the node.</param>
/// <param name="Tools">The programs that <c>mk</c> provides there.</param>
/// <param name="IsControlPlane">Whether the node has the keys of the cluster.</param>
internal sealed record NodeShell(string[] Enter, string[] Tools, bool IsControlPlane)
{
    public static string[] AllTools => ["crictl", "systemctl", "journalctl"];
}
