using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>The machine is the only node. All processes belong to it, and have its name and its address.</summary>
internal sealed class MachineTopology(ClusterSpec spec, MachineSpec machine) : LocalTopology(spec)
{
    /// <summary>Leaves out the network of nodes, because a machine uses its own address.</summary>
    public override IEnumerable<ClusterRange> Ranges => base.Ranges.Skip(1);

    public override PkiPlan Certificates => new()
    {
        ServerUrl = MachineSpec.ServerUrl,
        KubernetesService = Spec.KubernetesService,
        ApiServerNames = [machine.Name, machine.Address, .. machine.TlsSans, .. machine.ApiAddress is { } api ? [api] : (string[])[]],
        StoreNames = [machine.Name, machine.Address],
        Nodes = [new PkiNode(machine.Name, [machine.Address])],
    };

    public override string MachineName => machine.Name;

    public override bool IsWorker => !machine.IsControlPlane;

    public override string? RuntimeEndpoint => machine.RuntimeEndpoint;

    public override string NodeName(int node) => machine.Name;

    public override string NodeIp(int node) => machine.Address;

    public override int NodeOf(ProcessSpec process) => 1;

    public override string ProcessName(string shortName) => $"{shortName}-{machine.Name}";

    public override (string Host, int ClientPort, int PeerPort) Store(int n) => base.Store(n) with { Host = machine.Address };

    public override (string Host, int Port) ApiServer(int n) => (machine.Address, ClusterNetwork.LoadBalancerPort);

    public override bool AlsoListensOnLoopback(ProcessKind process) => false;
}
