using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>Nodes have addresses in a network of their own. The processes of the control plane share one, and differ by port.</summary>
internal class LocalTopology(ClusterSpec spec) : IClusterTopology
{
    public virtual NodeNetwork Network => new(Spec.NodeCidr[..Spec.NodeCidr.LastIndexOf('.')]);

    public virtual IEnumerable<ClusterRange> Ranges => ClusterRanges.All;

    public virtual PkiPlan Certificates => new()
    {
        ServerUrl = Network.ServerUrl,
        KubernetesService = Spec.KubernetesService,
        ApiServerNames = PossibleHosts,
        StoreNames = PossibleHosts,
        Nodes = [.. NodeNumbers.Select(n => new PkiNode(NodeName(n), Spec.NodeIps(n)))],
    };

    public virtual IReadOnlyList<int> NodeNumbers => [.. Enumerable.Range(1, Spec.Nodes)];

    public virtual string MachineName => "";

    public virtual bool IsWorker => false;

    public virtual string? RuntimeEndpoint => null;

    protected ClusterSpec Spec { get; } = spec;

    /// <summary>Includes the hosts of the control plane that can be added later.</summary>
    private string[] PossibleHosts => [Network.ControlPlane, .. Enumerable.Range(1, ClusterSpec.MaxReplicas).Select(Host)];

    public virtual string NodeName(int node) => ClusterNetwork.NodeName(node);

    public virtual string NodeIp(int node) => Network.NodeIp(node);

    public virtual int NodeOf(ProcessSpec process) => process.RunsOn;

    public virtual string ProcessName(string shortName) => shortName;

    public virtual string Host(int n) => "127.0.0.1";

    public virtual int Port(int usual, int n) => ControlPlaneAddresses.SharedPort(usual, n);

    public virtual (string Host, int ClientPort, int PeerPort) Store(int n) =>
        (Host(n), Port(ControlPlaneAddresses.StoreClientPort, n), Port(ControlPlaneAddresses.StorePeerPort, n));

    public virtual (string Host, int Port) ApiServer(int n) => (Network.ControlPlane, ClusterNetwork.ApiServerPort(n));

    public virtual bool AlsoListensOnLoopback(ProcessKind process) => process == ProcessKind.LoadBalancer;
}
