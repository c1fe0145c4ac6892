namespace MiniKube.ControlPlane.ApiServer.Identity;

/// <summary>Tells the cluster's own components from its tenants, and one tenant from another.</summary>
public static class Callers
{
    private const string AccountPrefix = "system:serviceaccount:";

    /// <summary>Whose share a request counts towards. The proxy and the add-ons are the same users on all nodes, and a stolen node must not
    /// use up what the others need, so their certificates and nodes are told apart. A node can get any number of certificates, and whoever
    /// may edit a namespace any number of service accounts, so these count as one user.</summary>
    public static string KeyOf(UserInfo user)
    {
        if (user.InGroup(NodeIdentity.Group))
            return user.Name;
        if (user.Extra.TryGetValue(UserInfo.CredentialId, out IReadOnlyList<string>? id) && id is [['X', '5', '0', '9', ..] certificate])
            return certificate;
        if (!user.Name.StartsWith(AccountPrefix, StringComparison.Ordinal))
            return user.Name;
        if (!IsComponent(user))
            return user.Name[..user.Name.LastIndexOf(':')];
        return user.Extra.GetValueOrDefault(UserInfo.NodeOfToken) is [var node] ? $"{user.Name}@{node}" : user.Name;
    }

    public static bool IsComponent(UserInfo user) =>
        user.Name.StartsWith("system:kube-", StringComparison.Ordinal) || user.InGroup(NodeIdentity.Group)
            || user.InGroup("system:serviceaccounts:kube-system") || IsControlPlane(user);

    /// <summary>Whether the user is the scheduler or a controller. Tokens that a node can obtain for its pods do not qualify.</summary>
    public static bool IsControlPlane(UserInfo user) =>
        user.Name is "system:kube-scheduler" or "system:kube-controller-manager" or "system:cloud-controller-manager"
        || (user.InGroup("system:serviceaccounts:kube-system") && !user.Extra.ContainsKey(UserInfo.NodeOfToken));
}
