using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Simulated;

/// <summary>The host, on ports that were free when it was started, and the console.
/// Nodes cost little and have no networks, so there can be many more of them, or none.</summary>
internal sealed class SimulatedPlan(ClusterSpec spec, SimulationSpec simulation) : LocalPlan(spec)
{
    public override PkiPlan Certificates => new() { ServerUrl = simulation.Server, ApiServerNames = [], StoreNames = [], Nodes = [] };

    public override (string Host, int ClientPort, int PeerPort) Store(int n) => (Host(n), simulation.StorePort, simulation.StorePeerPort);

    public override void Validate()
    {
        SpecChecks.Layout(Spec, SimulationSpec.Layout);
        SpecChecks.Settings(Spec);
        SpecChecks.Stores(Spec.Stores);
        SpecChecks.Count("simulated nodes", Spec.Nodes, 0, SimulationSpec.MaxNodes);
        SpecChecks.Replicas(Spec, least: 1);
        if (simulation.LoadBalancerPool is { } pool) _ = AddressPools.OfSimulation(pool);
        if (SimulatedGpus.Validate(simulation.Gpus) is { } problem) throw new ClusterException(problem);
    }

    protected override IEnumerable<ProcessSpec> StandardProcesses(ClusterPaths paths) => SimulatedLayout.Processes(simulation, this, paths);
}
