using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Cluster.Simulated;

/// <summary>The roles by which distributions of Kubernetes mark the nodes of their control plane.</summary>
public static class ControlPlaneRoles
{
    public static bool HasApiServer(Node node) => Has(node, "control-plane") || Has(node, "master") || Has(node, "controlplane");

    public static bool HasEtcd(Node node) => Has(node, "etcd");

    private static bool Has(Node node, string role) =>
        node.Labels.GetValueOrDefault(WellKnownLabels.NodeRolePrefix + role) is not (null or "false");
}
