using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Workloads;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;

public static class HorizontalPodAutoscalerResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<HorizontalPodAutoscaler>(),
        Strategy = new HorizontalPodAutoscalerStrategy(),
        Printer = new HorizontalPodAutoscalerTable(),
        StoredAs = HorizontalPodAutoscalerForm.OfV2,
    };

    public static ResourceDescriptor V1 { get; } = new()
    {
        Type = BuiltInResources.Of<HorizontalPodAutoscalerV1>(),
        Strategy = new HorizontalPodAutoscalerV1Strategy(),
        Printer = new HorizontalPodAutoscalerV1Table(),
        StoredAs = HorizontalPodAutoscalerForm.OfV1,
    };
}

/// <summary>The defaults: 80 % CPU, and the usual rates if there is a behavior.</summary>
public sealed class HorizontalPodAutoscalerStrategy(bool hasGeneration = true) : DefaultingStrategy<HorizontalPodAutoscaler>
{
    private const int DefaultUtilization = 80;
    private const int Period = 15;

    public override bool TracksGeneration => hasGeneration;

    public override ResourceStrategy With(FeatureSet features) =>
        features.IsEnabled(Gates.HPAGeneration) ? this : new HorizontalPodAutoscalerStrategy(hasGeneration: false);

    protected override HorizontalPodAutoscaler Default(HorizontalPodAutoscaler obj)
    {
        if (obj.Spec is not { } spec)
            return obj;
        IReadOnlyList<MetricSpec> metrics = spec.Metrics is { Count: > 0 } given ? given : [Cpu];
        HorizontalPodAutoscalerBehavior? behavior = spec.Behavior is null ? null : spec.Behavior with
        {
            ScaleUp = Complete(spec.Behavior.ScaleUp, 0,
                [new HPAScalingPolicy { Type = "Pods", Value = 4, PeriodSeconds = Period }, Doubled]),
            ScaleDown = Complete(spec.Behavior.ScaleDown, null, [Doubled]),
        };
        return obj with { Spec = spec with { Metrics = metrics, Behavior = behavior } };
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
        WorkloadRules.StatusCounts(obj, except: "observedGeneration");

    protected override void Validate(RequestContext c, HorizontalPodAutoscaler obj, FieldErrors errors) => Check(c, obj, errors);

    internal static void Check(RequestContext c, HorizontalPodAutoscaler obj, FieldErrors errors)
    {
        if (obj.Spec is not { } spec)
        {
            errors.Required(Spec.Child("scaleTargetRef"));
            return;
        }
        AutoscalerRules.CheckSize(spec.MinReplicas, spec.MaxReplicas, c.Gates.IsEnabled(Gates.HPAScaleToZero), errors);
        AutoscalerRules.CheckTarget(spec.ScaleTargetRef, Spec.Child("scaleTargetRef"), errors);
        errors.TooMany(Spec.Child("metrics"), spec.Metrics?.Count, OwnLimits.AutoscalerMetrics);
        for (int i = 0; i < (spec.Metrics?.Count ?? 0); i++)
            MetricRules.Check(spec.Metrics![i], Spec.Child("metrics").Index(i), errors);
        if (spec.MinReplicas == 0 && spec.Metrics?.Any(metric => metric.Type is "Object" or "External") != true)
            errors.Forbidden(Spec.Child("metrics"),
                "must specify at least one Object or External metric to support scaling to zero replicas");
        if (spec.MinReplicas == 0 && !c.Gates.IsEnabled(Gates.HPAScaleToZero))
            errors.InvalidIfNew(Spec.Child("minReplicas"), 0, "must be greater than or equal to 1");
        AutoscalerRules.CheckBehavior(spec.Behavior?.ScaleUp, Spec.Child("behavior").Child("scaleUp"), errors);
        AutoscalerRules.CheckBehavior(spec.Behavior?.ScaleDown, Spec.Child("behavior").Child("scaleDown"), errors);
    }

    private static MetricSpec Cpu => new()
    {
        Type = "Resource",
        Resource = new ResourceMetricSource
        {
            Name = "cpu",
            Target = new MetricTarget { Type = "Utilization", AverageUtilization = DefaultUtilization },
        },
    };

    private static HPAScalingPolicy Doubled => new() { Type = "Percent", Value = 100, PeriodSeconds = Period };

    private static HPAScalingRules Complete(HPAScalingRules? rules, int? window, IReadOnlyList<HPAScalingPolicy> policies) =>
        (rules ?? new HPAScalingRules()) with
        {
            SelectPolicy = rules?.SelectPolicy ?? "Max",
            StabilizationWindowSeconds = rules?.StabilizationWindowSeconds ?? window,
            Policies = rules?.Policies ?? policies,
        };
}

public sealed class HorizontalPodAutoscalerV1Strategy(bool hasGeneration = true) : DefaultingStrategy<HorizontalPodAutoscalerV1>
{
    public override bool TracksGeneration => hasGeneration;

    public override ResourceStrategy With(FeatureSet features) =>
        features.IsEnabled(Gates.HPAGeneration) ? this : new HorizontalPodAutoscalerV1Strategy(hasGeneration: false);

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        base.PrepareForUpdate(c, obj, old);
        KeepOtherPart(obj, old, writesStatus: false);

        // A part of the spec is in annotations.
        if (hasGeneration && !JsonEquality.Same(SpecOf(obj), SpecOf(old)))
            obj.Metadata.Generation = (old.Metadata.Generation ?? 0) + 1;

        static HorizontalPodAutoscalerSpec? SpecOf(ApiObject one) =>
            HorizontalPodAutoscalerForm.ToV2(one.As<HorizontalPodAutoscalerV1>()).Spec;
    }

    public override void PrepareForSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        base.PrepareForSubresourceUpdate(c, subresource, obj, old);
        KeepOtherPart(obj, old, writesStatus: true);
    }

    protected override HorizontalPodAutoscalerV1 Default(HorizontalPodAutoscalerV1 obj) =>
        HorizontalPodAutoscalerForm.WithDefaultTarget(HorizontalPodAutoscalerForm.WithNormalizedAnnotations(obj));

    protected override HorizontalPodAutoscalerV1 PrepareForCreate(RequestContext c, HorizontalPodAutoscalerV1 obj) =>
        HorizontalPodAutoscalerForm.KeepOtherPart(obj, null, writesStatus: false);

    /// <summary>Annotations contain what v1 has no members for, so the rules are those of v2.</summary>
    protected override void Validate(RequestContext c, HorizontalPodAutoscalerV1 obj, FieldErrors errors)
    {
        if (obj.Spec?.TargetCPUUtilizationPercentage is < 1 and var percentage)
            errors.Invalid(Spec.Child("targetCPUUtilizationPercentage"), percentage, "must be greater than 0");
        else
            HorizontalPodAutoscalerStrategy.Check(c, HorizontalPodAutoscalerForm.ToV2(obj), errors);
    }

    private static void KeepOtherPart(ApiObject obj, ApiObject old, bool writesStatus)
    {
        var (now, before) = (obj.As<HorizontalPodAutoscalerV1>(), old.As<HorizontalPodAutoscalerV1>());
        obj.Set(HorizontalPodAutoscalerForm.KeepOtherPart(now, before.Metadata, writesStatus));
    }
}
