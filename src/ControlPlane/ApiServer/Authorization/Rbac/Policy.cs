using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Rbac;

/// <summary>The roles and bindings at one instant. Immutable. A request reads only the bindings of the cluster and of its own namespace. An
/// index of all subjects would be faster, but whoever may write bindings in one namespace could slow down every request with it.</summary>
public sealed class Policy(ClusterRoles clusterRoles, ObjectSnapshot clusterBindings, ObjectSnapshot roles, ObjectSnapshot bindings)
{
    /// <summary>
    /// All rules for a user, each with the grant it comes from: those of the cluster and, if a namespace is given, those of the namespace.
    /// </summary>
    public IEnumerable<(PolicyRule Rule, Grant Source)> RulesFor(UserInfo user, string ns)
    {
        foreach (var grant in GrantsTo(user, ns))
        {
            foreach (var rule in Resolve(grant.Role, grant.Namespace)) yield return (rule, grant);
        }
    }

    /// <summary>Whether this change of its labels makes a cluster role part of an aggregated role.</summary>
    public bool JoinsAggregation(IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> after) =>
        clusterRoles.Selectors.Any(selector => selector.Matches(after) && !selector.Matches(before));

    /// <summary>The rules of a role; empty if it does not exist.</summary>
    public IReadOnlyList<PolicyRule> Resolve(RoleRef role, string ns) => Find(role, ns) ?? [];

    /// <summary>Whether the role of a binding exists.</summary>
    public bool Knows(RoleRef role, string ns) => Find(role, ns) is not null;

    /// <summary>The roles that are bound to a user but do not exist. A misspelled role is a common cause of a refusal.</summary>
    public IEnumerable<RoleRef> MissingRoles(UserInfo user, string ns) =>
        GrantsTo(user, ns).Where(grant => !Knows(grant.Role, grant.Namespace)).Select(grant => grant.Role);

    private IReadOnlyList<PolicyRule>? Find(RoleRef role, string ns) => role.Kind switch
    {
        "ClusterRole" => clusterRoles.Find(role.Name),
        "Role" => roles.Find(ns, role.Name) is { } found ? found.As<Role>().Rules ?? [] : null,
        _ => null,
    };

    private IEnumerable<Grant> GrantsTo(UserInfo user, string ns)
    {
        foreach (var binding in clusterBindings.Items.Range().Select(o => o.As<ClusterRoleBinding>()))
        {
            if (binding.Subjects?.FirstOrDefault(s => s.Covers(user, "")) is { } subject)
                yield return new Grant(binding.Name, "", binding.RoleRef!, subject);
        }

        if (ns.Length == 0) yield break;
        foreach (var binding in bindings.InNamespace(ns).Select(o => o.As<RoleBinding>()))
        {
            if (binding.Subjects?.FirstOrDefault(s => s.Covers(user, ns)) is { } subject)
                yield return new Grant(binding.Name, ns, binding.RoleRef!, subject);
        }
    }
}

/// <summary>A role that a binding gives to a user. Its text is the reason of a decision.</summary>
/// <param name="Namespace">That of the binding; empty for a cluster role binding.</param>
public sealed record Grant(string Binding, string Namespace, RoleRef Role, Subject Subject)
{
    public override string ToString() => Namespace.Length == 0
        ? $"ClusterRoleBinding \"{Binding}\" of {Role.Kind} \"{Role.Name}\" to {Subject.Describe()}"
        : $"RoleBinding \"{Binding}/{Namespace}\" of {Role.Kind} \"{Role.Name}\" to {Subject.Describe()}";
}
