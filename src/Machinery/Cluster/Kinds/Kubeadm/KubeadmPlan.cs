using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Kubeadm;

/// <summary>The n-th process of each kind is a static pod of the n-th node of the control plane, and has the usual port.</summary>
internal sealed class KubeadmPlan(ClusterSpec spec) : LocalPlan(spec)
{
    public override IReadOnlyList<int> NodeNumbers =>
    [
        .. Enumerable.Range(1, new[] { Spec.Stores, Spec.ApiServers, Spec.Schedulers, Spec.ControllerManagers }.Max())
            .Select(ClusterNetwork.ControlPlaneNode),
        .. base.NodeNumbers,
    ];

    public override string Host(int n) => NodeIp(ClusterNetwork.ControlPlaneNode(n));

    public override int Port(int usual, int n) => usual;

    public override (string Host, int Port) ApiServer(int n) => (Host(n), ClusterNetwork.LoadBalancerPort);

    public override bool AlsoListensOnLoopback(ProcessKind process) => process is ProcessKind.LoadBalancer or ProcessKind.Store;

    public override IReadOnlyList<string> PackageConditions => ["kubeadm"];

    public override IEnumerable<string> KubeletFlags(int node, ClusterPaths paths) => [$"--pod-manifest-path={paths.Manifests(node)}"];

    protected override ProcessSpec Place(int n, ProcessSpec process) => process with
    {
        StaticPod = new StaticPod(ClusterNetwork.ControlPlaneNode(n), StaticPodManifest.NameOf(process.Kind)),
        NetworkNamespace = ClusterNetwork.NodeNamespace(ClusterNetwork.ControlPlaneNode(n)),
    };
}
