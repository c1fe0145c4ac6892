using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>A resource that a namespace can use only if it has a quota for it, such as a priority class or a storage class.</summary>
public sealed record LimitedResource
{
    public string ApiGroup { get => field ?? ""; init; }

    public string Resource { get => field ?? ""; init; }

    /// <summary>Parts of the names in <c>spec.hard</c>, such as <c>.storageclass.storage.k8s.io/requests.storage</c>.</summary>
    public string[] MatchContains { get => field ?? []; init; }

    public ScopedResourceSelectorRequirement[] MatchScopes { get => field ?? []; init; }

    /// <summary>Why an object is refused; null if it uses nothing that is limited, or if the quotas allow for it.</summary>
    /// <param name="quotas">The quotas that cover the object.</param>
    public string? Refusal(IKubeObject? obj, Dictionary<string, Quantity> usage, IReadOnlyList<ResourceQuotaSpec> quotas)
    {
        string names = string.Join(",", usage.Keys
            .Where(name => usage[name] > Quantity.Zero && MatchContains.Any(part => name.Contains(part, StringComparison.Ordinal)))
            .Where(name => !quotas.Any(q => q.Hard?.ContainsKey(name) == true))
            .Order(StringComparer.Ordinal));
        if (names.Length > 0) return $"insufficient quota to consume: {names}";
        string scopes = string.Join(" ", MatchScopes
            .Where(scope => QuotaScopes.Matches(scope, obj) && !quotas.SelectMany(QuotaScopes.Of).Any(s => s.ScopeName == scope.ScopeName))
            .Select(scope => $"{{{scope.ScopeName} {scope.Operator} [{string.Join(" ", scope.Values ?? [])}]}}"));
        return scopes.Length > 0 ? $"insufficient quota to match these scopes: [{scopes}]" : null;
    }
}
