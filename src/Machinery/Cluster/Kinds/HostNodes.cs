using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Protections;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Kinds;

/// <summary>Nodes that use the packages and the file system of this machine.</summary>
internal abstract class HostNodes(LocalCluster cluster) : INodeProvider
{
    protected LocalCluster Cluster { get; } = cluster;

    public abstract Task<IEnumerable<MachineProblem>> CheckNetworkAsync(CancellationToken cancellationToken);

    public Task PrepareAsync(Progress progress, CancellationToken cancellationToken) =>
        Preflight.PrepareAsync(Cluster, progress, cancellationToken);

    public abstract Task CreateAsync(Progress progress, CancellationToken cancellationToken);

    public virtual RuntimeMachine PrepareRuntime()
    {
        RuntimeCopies.Ensure(Cluster.Paths, Programs.Find);
        var machine = HostRuntime.Read() with { HasNodeCniPrograms = true };
        foreach (var n in Cluster.Plan.NodeNumbers)
            NodeCniPrograms.Prepare(new NodeFolders(n, Cluster.Paths).CniPrograms, machine.CniFolder);
        return machine;
    }

    public abstract Task ConfigureAsync(int node, Func<int?, Task> write, Progress progress);

    public abstract Task<string?> FilterSourcesAsync(IReadOnlyCollection<Node> nodes, CancellationToken cancellationToken);

    /// <summary>containerd has a folder for each container that runs.</summary>
    public bool HasEnded(int node, string containerId) => Cluster.Spec.ExternalRuntime is null
        ? !Directory.Exists(Path.Combine(Cluster.Paths.Containers(node), containerId))
        : !ExternalRuntime.Runs(containerId);
}
