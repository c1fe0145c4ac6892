using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Which objects a quota applies to: all if it has no scopes, otherwise the pods or claims that match every scope.</summary>
public static class QuotaScopes
{
    public static IReadOnlyList<string> Names { get; } =
        ["BestEffort", "CrossNamespacePodAffinity", "NotBestEffort", "NotTerminating", "PriorityClass", "Terminating",
            "VolumeAttributesClass"];

    /// <param name="obj">A pod or a claim; others may be null.</param>
    public static bool Covers(ResourceQuotaSpec spec, IKubeObject? obj) => Of(spec).All(scope => Matches(scope, obj));

    public static IEnumerable<ScopedResourceSelectorRequirement> Of(ResourceQuotaSpec spec) => (spec.Scopes ?? [])
        .Select(name => new ScopedResourceSelectorRequirement { ScopeName = name, Operator = "Exists" })
        .Concat(spec.ScopeSelector?.MatchExpressions ?? []);

    public static bool Matches(ScopedResourceSelectorRequirement scope, IKubeObject? obj) => obj switch
    {
        Pod { Spec: { } pod } => MatchesPod(scope, pod),
        PersistentVolumeClaim claim => MatchesClaim(scope, claim),
        _ => false,
    };

    /// <summary>While the class of a volume changes, the claim counts for the old and for the new one.</summary>
    private static bool MatchesClaim(ScopedResourceSelectorRequirement scope, PersistentVolumeClaim claim)
    {
        if (scope.ScopeName != "VolumeAttributesClass") return false;
        string?[] classes = [claim.Spec?.VolumeAttributesClassName, claim.Status?.CurrentVolumeAttributesClassName,
            claim.Status?.ModifyVolumeStatus?.TargetVolumeAttributesClassName];
        return classes.Where(c => !string.IsNullOrEmpty(c)).DefaultIfEmpty(null).Any(c => Selects(scope, c));
    }

    private static bool MatchesPod(ScopedResourceSelectorRequirement scope, PodSpec pod) => scope.ScopeName switch
    {
        "Terminating" => pod.ActiveDeadlineSeconds is not null,
        "NotTerminating" => pod.ActiveDeadlineSeconds is null,
        "BestEffort" => QosClass.Of(pod) == QosClass.BestEffort,
        "NotBestEffort" => QosClass.Of(pod) != QosClass.BestEffort,
        "PriorityClass" => Selects(scope, string.IsNullOrEmpty(pod.PriorityClassName) ? null : pod.PriorityClassName),
        "CrossNamespacePodAffinity" =>
            AffinityTerms(pod.Affinity).Any(t => t.Namespaces is { Count: > 0 } || t.NamespaceSelector is not null),
        _ => false,
    };

    private static bool Selects(ScopedResourceSelectorRequirement scope, string? name) =>
        MatchExpression.Holds(scope.Operator, scope.Values, name);

    private static IEnumerable<PodAffinityTerm> AffinityTerms(Affinity? affinity) =>
        (affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [])
        .Concat(affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [])
        .Concat((affinity?.PodAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [])
            .Concat(affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [])
            .Select(t => t.PodAffinityTerm)
            .OfType<PodAffinityTerm>());
}
