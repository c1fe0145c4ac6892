using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class ResourceQuotaResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ResourceQuota>(),
        Strategy = new ResourceQuotaStrategy(),
        Printer = new ResourceQuotaTable(),
    };
}

public sealed class ResourceQuotaStrategy : TypedStrategy<ResourceQuota>
{
    private static readonly string[] Limited = ["cpu", "memory", "storage", "ephemeral-storage"];

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old)
    {
        if (old is not null || obj.As<ResourceQuota>().Spec?.Hard is not { } hard)
            yield break;
        foreach (string resource in Limited)
        {
            string name = resource is "cpu" or "memory" && !hard.ContainsKey($"requests.{resource}") ? resource : $"requests.{resource}";
            if (hard.TryGetValue(name, out Quantity request) && hard.TryGetValue($"limits.{resource}", out Quantity limit)
                && request > limit)
                yield return $"ResourceQuota {name} ({request}) should be less than limits.{resource} ({limit})";
        }
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        var errors = new FieldErrors();
        ResourceQuotaStatus? status = obj.As<ResourceQuota>().Status;
        Amounts(status?.Hard, FieldPath.Of("status", "hard"), errors);
        Amounts(status?.Used, FieldPath.Of("status", "used"), errors);
        return errors;
    }

    protected override void Validate(RequestContext c, ResourceQuota obj, FieldErrors errors)
    {
        Amounts(obj.Spec?.Hard, Spec.Child("hard"), errors);
        if (obj.Spec?.Scopes?.Except(QuotaScopes.Names, StringComparer.Ordinal).Any() == true)
            errors.Invalid(Spec.Child("scopes"), obj.Spec.Scopes, "unsupported scope");
        if (obj.Spec is not { } spec)
            return;
        CheckScopes(spec, spec.Scopes, Spec.Child("scopes"), spec.Scopes, errors);
        if (spec.ScopeSelector is not { MatchExpressions: { } expressions } selector)
            return;
        FieldPath path = Spec.Child("scopeSelector").Child("matchExpressions");
        CheckScopes(spec, expressions.Select(e => e.ScopeName), path, InternalValue.Of(selector), errors);
        foreach (ScopedResourceSelectorRequirement expression in expressions)
            CheckExpression(expression, path, errors);
    }

    protected override void ValidateUpdate(RequestContext c, ResourceQuota obj, ResourceQuota old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        if (!(obj.Spec?.Scopes ?? []).Order(StringComparer.Ordinal).SequenceEqual((old.Spec?.Scopes ?? []).Order(StringComparer.Ordinal),
            StringComparer.Ordinal))
            errors.Invalid(Spec.Child("scopes"), obj.Spec?.Scopes, FieldErrors.Immutable);
    }

    /// <param name="shown">The value in the errors.</param>
    private static void CheckScopes(ResourceQuotaSpec spec, IEnumerable<string>? names, FieldPath path, object? shown, FieldErrors errors)
    {
        string[] scopes = [.. QuotaScopes.Names.Intersect(names ?? [], StringComparer.Ordinal)];
        IEnumerable<string> standard = (spec.Hard?.Keys ?? []).Where(name => !name.Contains('/') && (IsCount(name) || IsCompute(name)));
        if (standard.Any(name => !scopes.All(scope => Applies(scope, name))))
            errors.Invalid(path, shown, "unsupported scope applied to resource");
        if (scopes.Any(scope => scopes.Contains($"Not{scope}")))
            errors.Invalid(path, shown, "conflicting scopes");
    }

    /// <param name="path">The path of the list, because Kubernetes reports no index.</param>
    private static void CheckExpression(ScopedResourceSelectorRequirement e, FieldPath path, FieldErrors errors)
    {
        if (!QuotaScopes.Names.Contains(e.ScopeName, StringComparer.Ordinal))
            errors.Invalid(path.Child("scopeName"), e.ScopeName, "unsupported scope");
        else if (e.ScopeName is not ("PriorityClass" or "VolumeAttributesClass") && e.Operator != "Exists")
            errors.Invalid(path.Child("operator"), e.Operator, "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, "
                + "ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or "
                + "ResourceQuotaScopeCrossNamespacePodAffinity");
        if (e is { Operator: "In" or "NotIn", Values: null or [] })
            errors.Required(path.Child("values"), "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector");
        if (e is { Operator: "Exists" or "DoesNotExist", Values.Count: > 0 })
            errors.Invalid(path.Child("values"), e.Values,
                "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector");
    }

    private static bool Applies(string scope, string resource) => scope switch
    {
        "BestEffort" => resource is "pods",
        "VolumeAttributesClass" => resource is "persistentvolumeclaims" or "requests.storage",
        _ => resource is "pods" or "cpu" or "memory" or "limits.cpu" or "limits.memory" or "requests.cpu" or "requests.memory",
    };

    private static void Amounts(IReadOnlyDictionary<string, Quantity>? amounts, FieldPath path, FieldErrors errors)
    {
        foreach ((string name, Quantity amount) in amounts ?? new Dictionary<string, Quantity>())
        {
            FieldPath at = path.Key(name);
            bool isStandard = name.Contains('/', StringComparison.Ordinal) || IsCount(name) || IsCompute(name);
            errors.Rule(at, name,
                NameRules.QualifiedName(name) ?? (isStandard ? null : "must be a standard resource type or fully qualified"));
            if (!isStandard)
                errors.Invalid(at, name, "must be a standard resource for quota");
            ResourceRules.Amount(IsCount(name) ? "pods" : "cpu", amount, at, errors);
        }
    }

    private static bool IsCompute(string name) => name is "cpu" or "memory" or "ephemeral-storage" or "requests.cpu" or "requests.memory"
        or "requests.storage" or "requests.ephemeral-storage" or "limits.cpu" or "limits.memory" or "limits.ephemeral-storage"
        || name.StartsWith("hugepages-", StringComparison.Ordinal) || name.StartsWith("requests.hugepages-", StringComparison.Ordinal);

    private static bool IsCount(string name) =>
        name is "pods" or "services" or "replicationcontrollers" or "resourcequotas" or "secrets" or "configmaps"
            or "persistentvolumeclaims"
            or "services.nodeports" or "services.loadbalancers" || name.StartsWith("count/", StringComparison.Ordinal);
}
