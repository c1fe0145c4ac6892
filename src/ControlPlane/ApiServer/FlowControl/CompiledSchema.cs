using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.FlowControl;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>A FlowSchema whose priority level exists.</summary>
/// <param name="Level">Null if the level is exempt.</param>
/// <param name="LevelUid">The uid of the PriorityLevelConfiguration.</param>
public sealed record CompiledSchema(FlowSchema Schema, PriorityLevel? Level, string LevelUid, FlowSeries Series)
{
    /// <summary>Nobody outside can know which flows share queues.</summary>
    private static readonly ulong ProcessSeed = (ulong)Random.Shared.NextInt64();
    private readonly IReadOnlyList<PolicyRulesWithSubjects> _rules = Schema.Spec?.Rules ?? [];
    private readonly string? _distinguisher = Schema.Spec?.DistinguisherMethod?.Type;
    private readonly ulong _hash = Hash(ProcessSeed, Schema.Name);

    public bool Matches(in FlowRequest request)
    {
        foreach (PolicyRulesWithSubjects rule in _rules)
            if (Covers(rule.Subjects, request.User) && (request.Resource.Length > 0
                ? Matches(rule.ResourceRules ?? [], request)
                : Matches(rule.NonResourceRules ?? [], request)))
                return true;
        return false;
    }

    /// <summary>A hash of the schema and what tells its flows apart. Users are told apart as in <see cref="Callers.KeyOf"/>, so that
    /// whoever has many service accounts does not have many flows, and one node's proxy does not fill the queues of all others.
    /// A component in a pod is one flow, because whoever has its node can choose any number of namespaces.</summary>
    public ulong FlowOf(in FlowRequest request) => _distinguisher switch
    {
        "ByUser" => Hash(_hash, Callers.KeyOf(request.User)),
        "ByNamespace" when request.User.Extra.ContainsKey(UserInfo.NodeOfToken) && Callers.IsComponent(request.User) =>
            Hash(_hash, Callers.KeyOf(request.User)),
        "ByNamespace" => Hash(_hash, request.Namespace),
        _ => _hash,
    };

    // FNV-1a, with a final mix because dealing uses all bits.
    private static ulong Hash(ulong seed, string text)
    {
        ulong hash = seed ^ 14695981039346656037;
        foreach (char c in text)
            hash = (hash ^ c) * 1099511628211;
        hash ^= hash >> 32;
        hash *= 0x9E3779B97F4A7C15;
        return hash ^ (hash >> 29);
    }

    private static bool Covers(IReadOnlyList<Subject> subjects, UserInfo user)
    {
        foreach (Subject subject in subjects)
        {
            bool covers = subject.Kind switch
            {
                "User" => subject.User?.Name is "*" || subject.User?.Name == user.Name,
                "Group" => subject.Group?.Name is "*" || user.InGroup(subject.Group?.Name ?? ""),
                "ServiceAccount" when subject.ServiceAccount is { } account =>
                    account.Name == "*"
                        ? user.Name.StartsWith("system:serviceaccount:", StringComparison.Ordinal)
                            && user.InGroup("system:serviceaccounts:" + account.Namespace)
                        : Subjects.IsAccount(user.Name, account.Namespace, account.Name),
                _ => false,
            };
            if (covers)
                return true;
        }
        return false;
    }

    private static bool Matches(IReadOnlyList<ResourcePolicyRule> rules, in FlowRequest r)
    {
        foreach (ResourcePolicyRule rule in rules)
            if (Has(rule.Verbs, r.Verb) && Has(rule.ApiGroups, r.Group) && Has(rule.Resources, r.Resource)
                && (r.Namespace.Length == 0 ? rule.ClusterScope == true : Has(rule.Namespaces ?? [], r.Namespace)))
                return true;
        return false;
    }

    private static bool Matches(IReadOnlyList<NonResourcePolicyRule> rules, in FlowRequest r)
    {
        foreach (NonResourcePolicyRule rule in rules)
            if (Has(rule.Verbs, r.Verb) && HasPath(rule.NonResourceURLs, r.Path))
                return true;
        return false;
    }

    private static bool Has(IReadOnlyList<string> list, string value)
    {
        foreach (string item in list)
            if (item == "*" || item == value)
                return true;
        return false;
    }

    private static bool HasPath(IReadOnlyList<string> patterns, string path)
    {
        foreach (string pattern in patterns)
            if (pattern == "*" || pattern == path
                || (pattern.EndsWith("/*", StringComparison.Ordinal) && path.AsSpan().StartsWith(pattern.AsSpan(0, pattern.Length - 1))))
                return true;
        return false;
    }
}
