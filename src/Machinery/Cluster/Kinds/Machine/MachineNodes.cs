using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>The machine is the node, in a network that the cluster does not own.</summary>
internal sealed class MachineNodes(LocalCluster cluster) : HostNodes(cluster)
{
    private readonly MachineSpec _machine = cluster.Spec.RequireMachine();

    public override Task<IEnumerable<MachineProblem>> CheckNetworkAsync(CancellationToken cancellationToken) =>
        MemberChecks.FindAsync(Cluster, cancellationToken);

    public override Task CreateAsync(Progress progress, CancellationToken cancellationToken) =>
        MachineKernel.PrepareAsync(Cluster, progress, cancellationToken);

    public override RuntimeMachine PrepareRuntime()
    {
        var runtime = _machine.RuntimeEndpoint is not null
            ? HostRuntime.Read() with { Shims = [], Nvidia = NvidiaRuntimes.None, HasOwnCni = true }
            : base.PrepareRuntime() with { HasSystemd = _machine.HasSystemd, HasOwnCni = !_machine.HasPodNetwork };
        if (runtime.HasOwnCni) OwnCni.Prepare(runtime.CniFolder);
        return runtime with { IsWholeMachine = true };
    }

    public override Task ConfigureAsync(int node, Func<int?, Task> write, Progress progress)
    {
        if (_machine.RuntimeEndpoint is null) return write(PodMtu(_machine, Path.Combine(Cluster.Paths.Node(node), "cni.template")));
        Directory.CreateDirectory(Cluster.Paths.Node(node));
        if (_machine.HasPodNetwork) ExternalCni.Write(Cluster.Paths, PodMtu(_machine, ExternalCni.TemplateFile));
        return Task.CompletedTask;
    }

    public override Task<string?> FilterSourcesAsync(IReadOnlyCollection<Node> nodes, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    /// <summary>At a boot, the address can come late. The pods then keep the MTU that they had.</summary>
    private static int PodMtu(MachineSpec machine, string template)
    {
        try
        {
            return MachineNetwork.PodMtu(machine.Address);
        }
        catch (ClusterException)
        {
            return MachineNetwork.SavedPodMtu(template);
        }
    }
}
