using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Rbac;

/// <summary>The rules of all cluster roles. An aggregated role has the current rules of the roles that it selects, whether or not a
/// controller has copied them yet. Immutable; rebuilt when a cluster role changes.</summary>
public sealed class ClusterRoles
{
    private readonly Dictionary<string, IReadOnlyList<PolicyRule>> _rules = new(StringComparer.Ordinal);

    public ClusterRoles(ObjectSnapshot roles)
    {
        LastChange = roles.LastChange;
        var all = roles.Items.Range().Select(o => o.As<ClusterRole>()).ToList();
        foreach (var role in all) _rules[role.Name] = RulesOf(role, all, []);
        Selectors = [.. all.SelectMany(role => role.AggregationRule?.ClusterRoleSelectors ?? []).Select(Selector.From)];
    }

    /// <summary>That of the snapshot.</summary>
    public long LastChange { get; }

    /// <summary>The selectors of all aggregation rules.</summary>
    public IReadOnlyList<Selector> Selectors { get; }

    /// <summary>The rules of a role; null if it does not exist.</summary>
    public IReadOnlyList<PolicyRule>? Find(string name) => _rules.GetValueOrDefault(name);

    private static IReadOnlyList<PolicyRule> RulesOf(ClusterRole role, List<ClusterRole> all, HashSet<string> seen)
    {
        if (role.AggregationRule?.ClusterRoleSelectors is not { } selectors || !seen.Add(role.Name)) return role.Rules ?? [];
        var rules = new List<PolicyRule>(role.Rules ?? []);
        foreach (var selector in selectors.Select(Selector.From))
        {
            foreach (var other in all.Where(o => o.Name != role.Name && selector.Matches(o.Labels)))
                rules.AddRange(RulesOf(other, all, seen));
        }

        return rules;
    }
}
