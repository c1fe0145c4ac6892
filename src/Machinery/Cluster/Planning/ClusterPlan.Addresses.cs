using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Planning;

/// <summary>Names and addresses. Nodes and the processes of each kind are numbered from 1. By default, as in <c>mk up</c>, nodes have
/// addresses in a network of their own, and the processes of the control plane share one address and differ by port.</summary>
public abstract partial class ClusterPlan
{
    public virtual NodeNetwork Network => new(Spec.NodeCidr[..Spec.NodeCidr.LastIndexOf('.')]);

    public ControlPlaneAddresses Addresses => new(this);

    /// <summary>The names and addresses for which the cluster needs certificates.</summary>
    public virtual PkiPlan Certificates => new()
    {
        ServerUrl = Network.ServerUrl,
        KubernetesService = Spec.KubernetesService,
        ApiServerNames = PossibleHosts,
        StoreNames = PossibleHosts,
        Nodes = [.. NodeNumbers.Select(n => new PkiNode(NodeName(n), NodeIps(n)))],
    };

    /// <summary>All nodes, those of the control plane first.</summary>
    public virtual IReadOnlyList<int> NodeNumbers => [.. Enumerable.Range(1, Spec.Nodes)];

    /// <summary>The name that stands for all processes of the state folder; empty if there is none.</summary>
    public virtual string MachineName => "";

    /// <summary>The IPv4 networks that belong to the cluster alone.</summary>
    internal virtual IEnumerable<ClusterRange> Ranges => ClusterRanges.All;

    /// <summary>Includes the hosts of the control plane that can be added later.</summary>
    private string[] PossibleHosts => [Network.ControlPlane, .. Enumerable.Range(1, ClusterSpec.MaxReplicas).Select(Host)];

    public virtual string NodeName(int node) => ClusterNetwork.NodeName(node);

    public virtual string NodeIp(int node) => Network.NodeIp(node);

    public virtual IReadOnlyList<string> NodeIps(int node) =>
        Spec.DualStack ? [NodeIp(node), NodeNetwork.V6(NodeIp(node))] : [NodeIp(node)];

    /// <summary>The node that a process fails with; 0 for none.</summary>
    public virtual int NodeOf(ProcessSpec process) => process.RunsOn;

    /// <summary>The name of the process that a short name, such as <c>store</c>, stands for.</summary>
    public virtual string ProcessName(string shortName) => shortName;

    /// <summary>Where the n-th process of each kind in the control plane serves its health and metrics.</summary>
    public virtual string Host(int n) => "127.0.0.1";

    /// <inheritdoc cref="ControlPlaneAddresses.Port"/>
    public virtual int Port(int usual, int n) => ControlPlaneAddresses.SharedPort(usual, n);

    public virtual (string Host, int ClientPort, int PeerPort) Store(int n) =>
        (Host(n), Port(ControlPlaneAddresses.StoreClientPort, n), Port(ControlPlaneAddresses.StorePeerPort, n));

    public virtual (string Host, int Port) ApiServer(int n) => (Network.ControlPlane, ClusterNetwork.ApiServerPort(n));

    /// <summary>Whether a process listens on its port of the loopback address in addition to its own address.</summary>
    public virtual bool AlsoListensOnLoopback(ProcessKind process) => process == ProcessKind.LoadBalancer;
}
