using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Rbac;

/// <summary>Authorizes requests by the roles and bindings in the watch cache. It allows a request or has no opinion.</summary>
public sealed class RbacAuthorizer(IObjectReader objects) : IAuthorizer
{
    private const string Group = "rbac.authorization.k8s.io";
    private const int MissingRolesShown = 10;
    private ClusterRoles? _clusterRoles;

    public async ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken)
    {
        var policy = await PolicyAsync(cancellationToken);
        var ns = attributes.IsResourceRequest ? attributes.Namespace : "";
        foreach (var (rule, source) in policy.RulesFor(attributes.User, ns))
        {
            if (RuleMatching.Allows(rule, attributes)) return AuthorizationDecision.Allow($"RBAC: allowed by {source}");
        }

        string[] missing = [.. policy.MissingRoles(attributes.User, ns)
            .Select(role => $"{role.Kind.ToLowerInvariant()}.{Group} \"{role.Name}\" not found")
            .Distinct(StringComparer.Ordinal).Take(MissingRolesShown)];
        return AuthorizationDecision.NoOpinion(missing switch
        {
            [] => "",
            [var one] => $"RBAC: {one}",
            _ => $"RBAC: [{string.Join(", ", missing)}]",
        });
    }

    /// <summary>All rules for the user, in one namespace or, if that is empty, at the cluster scope.</summary>
    public async ValueTask<IReadOnlyList<PolicyRule>> RulesForAsync(UserInfo user, string ns, CancellationToken cancellationToken) =>
        [.. (await PolicyAsync(cancellationToken)).RulesFor(user, ns).Select(r => r.Rule)];

    public async ValueTask<Policy> PolicyAsync(CancellationToken cancellationToken)
    {
        var roles = await SnapshotAsync("clusterroles", cancellationToken);
        var clusterRoles = Volatile.Read(ref _clusterRoles);
        if (clusterRoles?.LastChange != roles.LastChange) Volatile.Write(ref _clusterRoles, clusterRoles = new ClusterRoles(roles));
        return new Policy(clusterRoles, await SnapshotAsync("clusterrolebindings", cancellationToken),
            await SnapshotAsync("roles", cancellationToken), await SnapshotAsync("rolebindings", cancellationToken));
    }

    private ValueTask<ObjectSnapshot> SnapshotAsync(string resource, CancellationToken cancellationToken) =>
        objects.SnapshotAsync(objects.Resource(Group, resource), cancellationToken);
}
