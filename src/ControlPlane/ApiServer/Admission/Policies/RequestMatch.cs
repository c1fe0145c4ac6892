using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>Which requests a policy, a binding or a webhook is for.</summary>
internal static class RequestMatch
{
    /// <param name="namespaceLabels">Null where the request is for neither a namespace nor something in one.</param>
    /// <returns>The resource in the version that the rules name; null if they are not for the request.</returns>
    /// <exception cref="FormatException">A selector is not valid.</exception>
    public static ResourceDescriptor? Match(MatchResources? resources, AdmissionAttributes a,
        IReadOnlyDictionary<string, string>? namespaceLabels, ResourceMap served)
    {
        if (resources is null) return a.Resource;
        if (namespaceLabels is not null && resources.NamespaceSelector is { } spaces && !Selector.From(spaces).Matches(namespaceLabels))
            return null;
        if (resources.ObjectSelector is { } objects && !IsSelected(Selector.From(objects), a)) return null;
        var otherVersions = resources.MatchPolicy != "Exact";
        if (Version(resources.ExcludeResourceRules ?? [], otherVersions, served, a) is not null) return null;
        return resources.ResourceRules is { Count: > 0 } rules ? Version(rules, otherVersions, served, a) : a.Resource;
    }

    /// <summary>The resource of the request if a rule names it, or else the first of its other versions that one does.</summary>
    public static ResourceDescriptor? Version(IReadOnlyList<IRequestRule> rules, bool otherVersions, ResourceMap served,
        AdmissionAttributes a)
    {
        if (rules.Any(r => Matches(r, a.Resource, a))) return a.Resource;
        return otherVersions ? rules.SelectMany(r => served.OtherVersions(a.Resource).Where(v => Matches(r, v, a))).FirstOrDefault() : null;
    }

    /// <summary>The request as a webhook or a policy sees it, with its objects in the given version.</summary>
    public static async ValueTask<AdmissionAttributes> InVersionAsync(AdmissionAttributes a, ResourceDescriptor resource,
        CancellationToken cancellationToken)
    {
        ObjectChange.Present(a);
        return resource.Equals(a.Resource) || !a.HasWholeObject ? a : new AdmissionAttributes
        {
            Context = a.Context,
            Operation = a.Operation,
            Metrics = a.Metrics,
            Object = await ConvertAsync(a.Object),
            OldObject = await ConvertAsync(a.OldObject),
        };

        async ValueTask<ApiObject?> ConvertAsync(ApiObject? obj)
        {
            if (obj is null) return null;
            if (!VersionConversion.DifferOnlyInSchema(a.Resource, resource))
                return await VersionConversion.ConvertAsync(obj, a.Resource, resource, cancellationToken, a.Context.Memory);
            // As in Kubernetes, it is neither defaulted nor pruned. A mutation would lose the fields that this version lacks.
            var renamed = obj.Copy();
            renamed.Edit()["apiVersion"] = resource.GroupVersion;
            a.Context.Memory?.Hold(ObjectWeight.Of(JsonExtent.Of(renamed.Document)));
            return renamed;
        }
    }

    /// <summary>Whether the object matches, before or after the change.</summary>
    public static bool IsSelected(Selector selector, AdmissionAttributes a) =>
        (a.Object is not null && selector.Matches(a.Object.Metadata.Labels))
        || (a.OldObject is not null && selector.Matches(a.OldObject.Metadata.Labels))
        || (a.Object is null && a.OldObject is null && selector.Matches(new Dictionary<string, string>()));

    /// <param name="resource">The resource of the request, or the same one in another version.</param>
    private static bool Matches(IRequestRule rule, ResourceDescriptor resource, AdmissionAttributes a) =>
        Contains(rule.Operations, a.Operation.ToString().ToUpperInvariant())
        && Contains(rule.ApiGroups, resource.Group)
        && Contains(rule.ApiVersions, resource.Version)
        && rule.Resources?.Any(r => MatchesResource(r, resource.Resource, a.Subresource)) == true
        && rule.Scope switch { "Cluster" => a.Namespace.Length == 0, "Namespaced" => a.Namespace.Length > 0, _ => true }
        && (rule.ResourceNames is not { Count: > 0 } names || names.Contains(a.ObjectName));

    private static bool Contains(IReadOnlyList<string>? values, string value) => values?.Any(v => v == "*" || v == value) == true;

    private static bool MatchesResource(string rule, string resource, string subresource)
    {
        var slash = rule.IndexOf('/', StringComparison.Ordinal);
        var (first, second) = slash < 0 ? (rule, "") : (rule[..slash], rule[(slash + 1)..]);
        return (first == "*" || first == resource) && (second == subresource || (slash >= 0 && second == "*"));
    }
}
