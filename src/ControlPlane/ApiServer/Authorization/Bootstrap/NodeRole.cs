using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;

/// <summary>The permissions of kubelets that do not depend on the node's pods.</summary>
internal static class NodeRole
{
    public const string Name = "system:node";

    public static IReadOnlyList<PolicyRule> Rules { get; } = Bootstrap.Rules.Of(
        "create | authentication.k8s.io | tokenreviews",
        "create | authorization.k8s.io | localsubjectaccessreviews subjectaccessreviews",
        "get list watch | core | services",
        "create get list watch | core | nodes",
        "patch update | core | nodes/status",
        "patch update | core | nodes",
        "create patch update | core events.k8s.io | events",
        "get list watch | core | pods",
        "create delete | core | pods",
        "patch update | core | pods/status",
        "create | core | pods/eviction",
        "get list watch | core | configmaps secrets",
        "get | core | persistentvolumeclaims persistentvolumes",
        "get | core | endpoints",
        "create get list watch | certificates.k8s.io | certificatesigningrequests",
        "get list watch | certificates.k8s.io | clustertrustbundles",
        "create get list watch | certificates.k8s.io | podcertificaterequests",
        "create delete get patch update | coordination.k8s.io | leases",
        "get | storage.k8s.io | volumeattachments",
        "create | core | serviceaccounts/token",
        "get | core | serviceaccounts",
        "get patch update | core | persistentvolumeclaims/status",
        "get list watch | storage.k8s.io | csidrivers",
        "create delete get patch update | storage.k8s.io | csinodes",
        "get | resource.k8s.io | resourceclaims",
        "deletecollection | resource.k8s.io | resourceslices",
        "get list watch | node.k8s.io | runtimeclasses");
}
