using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>The machine is the only node. All processes belong to it, and have its name and its address. A worker has none of the
/// control plane.</summary>
internal sealed class MachinePlan(ClusterSpec spec, MachineSpec machine) : LocalPlan(spec)
{
    /// <summary>Leaves out the network of nodes, because a machine uses its own address.</summary>
    internal override IEnumerable<ClusterRange> Ranges => base.Ranges.Skip(1);

    public override PkiPlan Certificates => new()
    {
        ServerUrl = MachineSpec.ServerUrl,
        KubernetesService = Spec.KubernetesService,
        ApiServerNames = [machine.Name, machine.Address, .. machine.TlsSans, .. machine.ApiAddress is { } api ? [api] : (string[])[]],
        StoreNames = [machine.Name, machine.Address],
        Nodes = [new PkiNode(machine.Name, [machine.Address])],
    };

    public override string MachineName => machine.Name;

    public override string NodeName(int node) => machine.Name;

    public override string NodeIp(int node) => machine.Address;

    public override IReadOnlyList<string> NodeIps(int node) => machine.AddressV6 is { } v6 ? [machine.Address, v6] : [machine.Address];

    public override int NodeOf(ProcessSpec process) => 1;

    public override string ProcessName(string shortName) => $"{shortName}-{machine.Name}";

    public override (string Host, int ClientPort, int PeerPort) Store(int n) => base.Store(n) with { Host = machine.Address };

    public override (string Host, int Port) ApiServer(int n) => (machine.Address, ClusterNetwork.LoadBalancerPort);

    public override bool AlsoListensOnLoopback(ProcessKind process) => false;

    public override IReadOnlyList<string> PackageConditions => machine.HasSystemd ? ["systemd"] : [];

    public override string CloudConfig => machine.LoadBalancersOnNodes
        ? "loadBalancersOnNodes: true\n"
        : $"loadBalancerAddresses: [{string.Join(", ", machine.LoadBalancerPool)}]\n";

    public override bool KeepsThresholds => machine.KubeReserved is null;

    public override void Validate()
    {
        SpecChecks.Layout(Spec, "processes", "kubeadm");
        SpecChecks.Settings(Spec);
        SpecChecks.Count("nodes", Spec.Nodes, 1, ClusterSpec.MaxNodes);
        SpecChecks.Replicas(Spec, least: 0);
        ClusterRanges.Validate(this);
        machine.Validate(this);
    }

    protected override IEnumerable<ProcessSpec> StandardProcesses(ClusterPaths paths) => new MachineLayout(machine, this, paths).Processes;

    public override string BalancerConfig(ClusterPaths paths) => MachineBalancer.Config(ControlPlaneList.Load(paths), paths);
}
