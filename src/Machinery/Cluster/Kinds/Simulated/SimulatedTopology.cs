using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Machinery.Cluster.Kinds.Simulated;

/// <summary>The host listens on ports of the loopback address that were free when it was started.</summary>
internal sealed class SimulatedTopology(ClusterSpec spec, SimulationSpec simulation) : LocalTopology(spec)
{
    public override PkiPlan Certificates => new() { ServerUrl = simulation.Server, ApiServerNames = [], StoreNames = [], Nodes = [] };

    public override (string Host, int ClientPort, int PeerPort) Store(int n) => (Host(n), simulation.StorePort, simulation.StorePeerPort);
}
