using System.Net;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Compose;

/// <summary>The processes of a local cluster, each assigned to a service of <c>docker-compose.yml</c>.</summary>
internal sealed class ComposePlan(ClusterSpec spec) : LocalPlan(spec)
{
    public override NodeNetwork Network => new(Spec.ContainerNetwork!);

    /// <summary>Docker forwards a port of the machine's loopback address to the console. <c>deploy/compose/console</c> keeps nodes and pods
    /// out.</summary>
    public override IEnumerable<string> ConsoleFlags => ["--bind-address=0.0.0.0"];

    public override void Validate()
    {
        base.Validate();
        if (Spec.HasStaticPods || Spec.DualStack || Spec.ProxyMode != "iptables")
            throw new ClusterException("the layout kubeadm, dual stack and nftables are not available in containers");
        if (Network.Prefix.Count('.') != 2 || !IPAddress.TryParse(Network.ControlPlane, out _))
            throw new ClusterException($"the network must be given as three numbers, such as 172.30.0, not \"{Network.Prefix}\"");
    }

    /// <summary>The profile decides which containers there are, and the certificates contain their addresses.</summary>
    public override void RequireCompatible(ClusterSpec other)
    {
        if (Component.All.FirstOrDefault(c => c.Differs(Spec, other)) is { } component)
            throw new ClusterException($"{component.Option}, --node-cpu and --node-memory cannot be changed in a cluster in containers");
        other = other with { MultiTenant = Spec.MultiTenant };
        if (other with { ConsolePort = Spec.ConsolePort, RegistryMirrors = Spec.RegistryMirrors, Disabled = Spec.Disabled } != Spec)
            throw new ClusterException("the profile and the network of a cluster in containers cannot be changed; "
                + "stop it with `docker compose down` and the old profile, which keeps its data, "
                + "and start another with --project-name NAME");
    }

    protected override IEnumerable<ProcessSpec> StandardProcesses(ClusterPaths paths) =>
        base.StandardProcesses(paths).Select(p => p with { Container = ContainerOf(p) });

    /// <summary>Docker's name server listens on a loopback address, which pods cannot reach, so <c>deploy/compose/node</c> writes this
    /// file.</summary>
    public override string ResolvConf(ClusterPaths paths) => "/run/mk/resolv.conf";

    /// <summary>A node is one container, and every other process has its own.</summary>
    private static string ContainerOf(ProcessSpec process) => process.Node > 0 ? ClusterNetwork.NodeName(process.Node) : process.Name;
}
