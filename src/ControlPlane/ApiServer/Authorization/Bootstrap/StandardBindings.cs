using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;

/// <summary>The subjects of the standard roles.</summary>
internal static class StandardBindings
{
    private const string ApiGroup = "rbac.authorization.k8s.io";
    private const string KubeSystem = "kube-system";
    private const string ControllerManager = "system:kube-controller-manager";
    private const string CloudManager = "system:cloud-controller-manager";
    private const string Scheduler = "system:kube-scheduler";
    private const string NodeBootstrappers = "system:bootstrappers:kubeadm:default-node-token";

    public static IReadOnlyList<StandardBinding> All { get; } =
    [
        new("cluster-admin", "cluster-admin", [Group("system:masters")]),
        // The administrators that kubeadm sets up, and the API server's own client certificate for kubelets.
        new("kubeadm:cluster-admins", "cluster-admin", [Group("kubeadm:cluster-admins")]),
        // Nodes renew their own client certificate; a node that joins with a bootstrap token gets its first one.
        new("kubeadm:kubelet-bootstrap", "system:node-bootstrapper", [Group(NodeBootstrappers)]),
        new("kubeadm:node-autoapprove-bootstrap", "system:certificates.k8s.io:certificatesigningrequests:nodeclient",
            [Group(NodeBootstrappers)]),
        new("kubeadm:node-autoapprove-certificate-rotation", "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient",
            [Group("system:nodes")]),
        new("system:basic-user", "system:basic-user", [Group("system:authenticated")]),
        new("system:discovery", "system:discovery", [Group("system:authenticated")]),
        new("system:public-info-viewer", "system:public-info-viewer", [Group("system:authenticated"), Group("system:unauthenticated")]),
        new("system:monitoring", "system:monitoring", [Group("system:monitoring")]),
        new("system:node", NodeRole.Name, []),
        new("system:node-proxier", "system:node-proxier", [User("system:kube-proxy")]),
        new("system:network-policies", "system:network-policies", [User("system:kube-proxy")]),
        new("system:kube-scheduler", "system:kube-scheduler", [User(Scheduler)]),
        new("system:volume-scheduler", "system:volume-scheduler", [User(Scheduler)]),
        new("system:kube-controller-manager", "system:kube-controller-manager", [User(ControllerManager)]),
        new("system:mk-cloud-controller-manager", CloudManager, [User(CloudManager)]),
        new("system:kube-dns", "system:kube-dns", [Account("kube-dns")]),
        new("system:cluster-trust-bundle-discovery", "system:cluster-trust-bundle-discovery", [Group("system:serviceaccounts")]),
        new("system:service-account-issuer-discovery", "system:service-account-issuer-discovery", [Group("system:serviceaccounts")]),
        // The controller manager uses its own identity for all controllers, so it needs the role of each controller too.
        .. ControllerRoles.Names.Select(
            n => new StandardBinding(ControllerRoles.Prefix + n, ControllerRoles.Prefix + n, [Account(n), User(ControllerManager)])),
        new("system::extension-apiserver-authentication-reader", "extension-apiserver-authentication-reader",
            [User(ControllerManager), User(Scheduler)], KubeSystem),
        new("system::leader-locking-kube-controller-manager", "system::leader-locking-kube-controller-manager",
            [User(ControllerManager), Account("kube-controller-manager")], KubeSystem),
        new("system::leader-locking-kube-scheduler", "system::leader-locking-kube-scheduler", [User(Scheduler), Account("kube-scheduler")],
            KubeSystem),
        new("system:controller:bootstrap-signer", "system:controller:bootstrap-signer", [Account("bootstrap-signer")], KubeSystem),
        new("system:controller:cloud-provider", "system:controller:cloud-provider", [Account("cloud-provider")], KubeSystem),
        new("system:controller:token-cleaner", "system:controller:token-cleaner", [Account("token-cleaner")], KubeSystem),
        new("system:controller:bootstrap-signer", "system:controller:bootstrap-signer", [Account("bootstrap-signer")], "kube-public"),
        new("kubeadm:bootstrap-signer-clusterinfo", "kubeadm:bootstrap-signer-clusterinfo", [User("system:anonymous")], "kube-public"),
    ];

    /// <summary>The cluster role bindings of earlier releases that now have another name, because manifests for Kubernetes use the
    /// old one, and the role of a binding cannot be changed.</summary>
    public static IReadOnlyList<StandardBinding> Renamed { get; } = [new(CloudManager, CloudManager, [User(CloudManager)])];

    private static Subject User(string name) => new() { Kind = "User", ApiGroup = ApiGroup, Name = name };

    private static Subject Group(string name) => new() { Kind = "Group", ApiGroup = ApiGroup, Name = name };

    private static Subject Account(string name) => new() { Kind = "ServiceAccount", Name = name, Namespace = KubeSystem };
}
