using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.ControlPlane.ApiServer.Resources.Workloads;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Apps;

public static class DaemonSetResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<DaemonSet>(),
        Strategy = new DaemonSetStrategy(),
        Printer = new DaemonSetTable(),
    };
}

/// <summary>Daemon sets update one node at a time by default. The selector is immutable.</summary>
public sealed class DaemonSetStrategy : DefaultingStrategy<DaemonSet>
{
    /// <summary>Counts the changes of the template. Older clients read it.</summary>
    private const string TemplateGeneration = "deprecated.daemonset.template.generation";

    public override bool TracksGeneration => true;

    public override IReadOnlyList<GatedField> GatedFields => GatedPodFields.OfWorkload;

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        PodWarnings.Of(obj.As<DaemonSet>().Spec?.Template, Spec);

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
    [
        .. WorkloadRules.StatusCounts(obj),
        .. WorkloadRules.CollisionCount(obj.As<DaemonSet>().Status?.CollisionCount, old.As<DaemonSet>().Status?.CollisionCount),
    ];

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        base.PrepareForUpdate(c, obj, old);
        (DaemonSet now, DaemonSet was) = (obj.As<DaemonSet>(), old.As<DaemonSet>());
        obj.Set(WithGeneration(now, GenerationOf(was) + (JsonEquality.Same(now.Spec?.Template, was.Spec?.Template) ? 0 : 1)));
    }

    protected override DaemonSet PrepareForCreate(RequestContext c, DaemonSet obj) => WithGeneration(obj, Math.Max(GenerationOf(obj), 1));

    protected override DaemonSet Default(DaemonSet obj)
    {
        if (!obj.Annotations.ContainsKey(TemplateGeneration))
            obj = WithGeneration(obj, 0);
        if (obj.Spec is not { } spec)
            return obj;
        PodTemplateSpec? template = PodDefaults.OfTemplate(spec.Template);
        DaemonSetUpdateStrategy strategy = Default(spec.UpdateStrategy ?? new DaemonSetUpdateStrategy());
        return ReferenceEquals(template, spec.Template) && ReferenceEquals(strategy, spec.UpdateStrategy)
            ? obj : obj with { Spec = spec with { Template = template, UpdateStrategy = strategy } };
    }

    protected override void Validate(RequestContext c, DaemonSet obj, FieldErrors errors)
    {
        if (obj.Spec is not { } spec)
        {
            errors.Required(Spec.Child("selector"));
            return;
        }
        WorkloadRules.Counts(null, spec.MinReadySeconds, spec.RevisionHistoryLimit, errors);
        WorkloadRules.SelectorAndTemplate(spec.Selector, spec.Template, "daemonset", errors);
        WorkloadRules.RunsForever(spec.Template, "DaemonSet", errors);
        if (spec.UpdateStrategy?.RollingUpdate is { } rolling)
            CheckRolling(rolling, Spec.Child("updateStrategy").Child("rollingUpdate"), errors);
    }

    protected override void ValidateUpdate(RequestContext c, DaemonSet obj, DaemonSet old, FieldErrors errors)
    {
        errors.SameJson(Spec.Child("selector"), obj.Spec?.Selector, old.Spec?.Selector);
        Validate(c, obj, errors);
    }

    private static long GenerationOf(DaemonSet set) =>
        long.TryParse(set.Annotations.GetValueOrDefault(TemplateGeneration), CultureInfo.InvariantCulture, out long number) ? number : 0;

    private static DaemonSet WithGeneration(DaemonSet set, long generation)
    {
        var annotations = new Dictionary<string, string>(set.Annotations, StringComparer.Ordinal)
        {
            [TemplateGeneration] = generation.ToString(CultureInfo.InvariantCulture),
        };
        return set with { Metadata = (set.Metadata ?? new ObjectMeta()) with { Annotations = annotations } };
    }

    private static void CheckRolling(RollingUpdateDaemonSet rolling, FieldPath path, FieldErrors errors)
    {
        WorkloadRules.NumberOrPercent(rolling.MaxUnavailable, path.Child("maxUnavailable"), errors);
        WorkloadRules.NumberOrPercent(rolling.MaxSurge, path.Child("maxSurge"), errors);
        bool hasUnavailable = !WorkloadRules.IsZero(rolling.MaxUnavailable);
        bool hasSurge = !WorkloadRules.IsZero(rolling.MaxSurge);
        if (hasUnavailable && hasSurge)
            errors.Invalid(path.Child("maxSurge"), rolling.MaxSurge, "may not be set when maxUnavailable is non-zero");
        else if (!hasUnavailable && !hasSurge)
            errors.Required(path.Child("maxUnavailable"), "cannot be 0 when maxSurge is 0");
        WorkloadRules.AtMostAll(rolling.MaxUnavailable, path.Child("maxUnavailable"), errors);
        WorkloadRules.AtMostAll(rolling.MaxSurge, path.Child("maxSurge"), errors);
    }

    private static DaemonSetUpdateStrategy Default(DaemonSetUpdateStrategy strategy)
    {
        if (string.IsNullOrEmpty(strategy.Type))
            strategy = strategy with { Type = "RollingUpdate" };
        if (strategy.Type != "RollingUpdate" || strategy.RollingUpdate is { MaxSurge: not null, MaxUnavailable: not null })
            return strategy;
        RollingUpdateDaemonSet rolling = strategy.RollingUpdate ?? new RollingUpdateDaemonSet();
        return strategy with
        {
            RollingUpdate = rolling with
            {
                MaxUnavailable = rolling.MaxUnavailable ?? 1,
                MaxSurge = rolling.MaxSurge ?? 0,
            }
        };
    }
}
