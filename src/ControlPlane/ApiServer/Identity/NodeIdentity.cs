namespace MiniKube.ControlPlane.ApiServer.Identity;

/// <summary>Kubelets are users <c>system:node:&lt;name&gt;</c> in the group <c>system:nodes</c>.</summary>
internal static class NodeIdentity
{
    public const string Group = "system:nodes";

    /// <summary>The service account of the local provisioner. Every node can get a token of it.</summary>
    public const string LocalProvisioner = "system:serviceaccount:kube-system:mk-local-provisioner";

    public const string Prefix = "system:node:";

    public static bool IsNode(UserInfo user) => user.InGroup(Group) && user.Name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Whether a node holds these credentials: those of a kubelet, a proxy, or a pod outside the given namespace.</summary>
    public static bool ActsForNode(UserInfo user, string ns) => IsNode(user) || user.Name == "system:kube-proxy"
        || (user.Extra.ContainsKey(UserInfo.NodeOfToken) && !user.InGroup($"system:serviceaccounts:{ns}"));

    /// <summary>The name of the node; null for other users, empty for a node without a name.</summary>
    public static string? NameOf(UserInfo user) => IsNode(user) ? user.Name[Prefix.Length..] : null;
}
