using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class LimitRangeResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<LimitRange>(),
        Strategy = new LimitRangeStrategy(),
    };
}

/// <summary>The defaults of a limit range for containers are derived from its bounds, which must be consistent.</summary>
public sealed class LimitRangeStrategy : DefaultingStrategy<LimitRange>
{
    private static readonly IReadOnlyDictionary<string, Quantity> None = new Dictionary<string, Quantity>(StringComparer.Ordinal);

    public override bool AllowCreateOnUpdate => true;

    /// <summary>As in Kubernetes, a limit range does not need a name.</summary>
    protected override LimitRange PrepareForCreate(RequestContext c, LimitRange obj)
    {
        if (obj.Metadata!.Name is { Length: > 0 })
            return obj;
        c.Name = Guid.NewGuid().ToString("D");
        return obj with { Metadata = obj.Metadata with { Name = c.Name } };
    }

    protected override LimitRange Default(LimitRange obj)
    {
        IReadOnlyList<LimitRangeItem>? limits = obj.Spec?.Limits.Map(Default);
        return ReferenceEquals(limits, obj.Spec?.Limits) ? obj : obj with { Spec = obj.Spec! with { Limits = limits ?? [] } };
    }

    protected override void Validate(RequestContext c, LimitRange obj, FieldErrors errors)
    {
        var types = new HashSet<string>(StringComparer.Ordinal);
        for (int i = 0; i < (obj.Spec?.Limits.Count ?? 0); i++)
        {
            LimitRangeItem item = obj.Spec!.Limits[i];
            FieldPath at = Spec.Child("limits").Index(i);
            errors.IfPresent(at.Child("type"), item.Type, CheckType);
            if (!types.Add(item.Type))
                errors.Duplicate(at.Child("type"), item.Type);
            if (item.Type == "Pod" && item.Default is { Count: > 0 })
                errors.Forbidden(at.Child("default"), "may not be specified when `type` is 'Pod'");
            if (item.Type == "Pod" && item.DefaultRequest is { Count: > 0 })
                errors.Forbidden(at.Child("defaultRequest"), "may not be specified when `type` is 'Pod'");
            if (item.Type == "PersistentVolumeClaim" && !(item.Min ?? None).ContainsKey("storage")
                && !(item.Max ?? None).ContainsKey("storage"))
                errors.Required(at.Child("limits"), "either minimum or maximum storage value is required, but neither was provided");
            foreach (string name in Names(item))
                Bounds(item, name, at, errors);
        }
    }

    private static string? CheckType(string type) => NameRules.QualifiedName(type)
        ?? (type is "Pod" or "Container" or "PersistentVolumeClaim" || type.Contains('/', StringComparison.Ordinal)
            ? null
            : "must be a standard limit type or fully qualified");

    private static LimitRangeItem Default(LimitRangeItem item)
    {
        if (item.Type != "Container")
            return item;
        var limits = new Dictionary<string, Quantity>(item.Default ?? None, StringComparer.Ordinal);
        foreach ((string name, Quantity max) in item.Max ?? None)
            limits.TryAdd(name, max);
        var requests = new Dictionary<string, Quantity>(item.DefaultRequest ?? None, StringComparer.Ordinal);
        foreach ((string name, Quantity limit) in limits.Concat(item.Min ?? None))
            requests.TryAdd(name, limit);
        return limits.Count == (item.Default?.Count ?? 0) && requests.Count == (item.DefaultRequest?.Count ?? 0)
            ? item : item with { Default = limits, DefaultRequest = requests };
    }

    private static SortedSet<string> Names(LimitRangeItem item) => new(
        new[] { item.Max, item.Min, item.Default, item.DefaultRequest, item.MaxLimitRequestRatio }.SelectMany(m => (m ?? None).Keys),
        StringComparer.Ordinal);

    private static void Bounds(LimitRangeItem item, string name, FieldPath path, FieldErrors errors)
    {
        bool ofContainer = item.Type is "Pod" or "Container";
        Quantity? max = Amount(item.Max, name, ofContainer, path.Child("max"), errors);
        Quantity? min = Amount(item.Min, name, ofContainer, path.Child("min"), errors);
        Quantity? limit = Amount(item.Default, name, ofContainer, path.Child("default"), errors);
        Quantity? request = Amount(item.DefaultRequest, name, ofContainer, path.Child("defaultRequest"), errors);
        Quantity? ratio = Amount(item.MaxLimitRequestRatio, name, ofContainer, path.Child("maxLimitRequestRatio"), errors);
        Ordered(min, max, "min value", "max value", min, path.Child("min").Key(name), errors);
        Ordered(min, request, "min value", "default request value", request, path.Child("defaultRequest").Key(name), errors);
        Ordered(request, max, "default request value", "max value", request, path.Child("defaultRequest").Key(name), errors);
        Ordered(request, limit, "default request value", "default limit value", request, path.Child("defaultRequest").Key(name), errors);
        Ordered(min, limit, "min value", "default value", min, path.Child("default").Key(name), errors);
        Ordered(limit, max, "default value", "max value", max, path.Child("default").Key(name), errors);
        if (ratio is { } r && r < new Quantity("1"))
            errors.Invalid(path.Child("maxLimitRequestRatio").Key(name), r, $"ratio {r} is less than 1");
        if (ratio is { } most && min is { MilliValue: > 0 } low && max is { } high
            && (double)high.MilliValue / low.MilliValue is var widest && most.MilliValue / 1000.0 > widest)
            errors.Invalid(path.Child("maxLimitRequestRatio").Key(name), most,
                FormattableString.Invariant($"ratio {most} is greater than max/min = {widest:F6}"));
        if (!ResourceRules.MayOvercommit(name) && limit is { } fixedLimit && request is { } asked && fixedLimit.CompareTo(asked) != 0)
            errors.Invalid(path.Child("defaultRequest").Key(name), asked,
                $"default value {fixedLimit} must equal to defaultRequest value {asked} in {name}");
    }

    private static Quantity? Amount(IReadOnlyDictionary<string, Quantity>? amounts, string name, bool isOfContainer, FieldPath path,
        FieldErrors errors)
    {
        if (amounts is null || !amounts.TryGetValue(name, out Quantity amount))
            return null;
        if (isOfContainer)
            ResourceRules.ContainerName(name, path.Key(name), errors);
        return amount;
    }

    private static void Ordered(Quantity? low, Quantity? high, string lowName, string highName, Quantity? shown, FieldPath path,
        FieldErrors errors)
    {
        if (low is { } l && high is { } h && l > h)
            errors.Invalid(path, shown, $"{lowName} {l} is greater than {highName} {h}");
    }
}
