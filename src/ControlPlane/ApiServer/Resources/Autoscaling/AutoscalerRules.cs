using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;

/// <summary>Rules of both versions of a HorizontalPodAutoscaler.</summary>
internal static class AutoscalerRules
{
    private const int LongestWindow = 3600;
    private const int LongestPeriod = 1800;

    private static FieldPath Spec { get; } = FieldPath.Of("spec");

    public static void CheckSize(int? min, int max, bool mayBeZero, FieldErrors errors)
    {
        if (min < 0)
            errors.Invalid(Spec.Child("minReplicas"), min, $"must be greater than or equal to {(mayBeZero ? 0 : 1)}");
        if (max == 0)
            errors.Required(Spec.Child("maxReplicas"), "must be set and greater than 0");
        if (max < 0)
            errors.Invalid(Spec.Child("maxReplicas"), max, "must be greater than or equal to 1");
        if (max < (min ?? 1))
            errors.Invalid(Spec.Child("maxReplicas"), max, "must be greater than or equal to `minReplicas`");
    }

    public static void CheckTarget(ScaleTargetReference? target, FieldPath path, FieldErrors errors)
    {
        errors.RequireText(path.Child("kind"), target?.Kind);
        errors.RequireText(path.Child("name"), target?.Name);
        if (target is null)
            return;
        errors.Rule(path.Child("kind"), target.Kind, Names.PathSegment(target.Kind, prefix: false));
        errors.Rule(path.Child("name"), target.Name, Names.PathSegment(target.Name, prefix: false));
        bool isCore = target is { Kind: "ReplicationController", ApiVersion: "v1" };
        if (!isCore && target.ApiVersion?.Contains('/', StringComparison.Ordinal) != true)
            errors.Invalid(path.Child("apiVersion"), target.ApiVersion ?? "", "apiVersion must specify API group");
    }

    public static void CheckBehavior(HPAScalingRules? rules, FieldPath path, FieldErrors errors)
    {
        if (rules is null)
            return;
        if (rules.StabilizationWindowSeconds < 0)
            errors.Invalid(path.Child("stabilizationWindowSeconds"), rules.StabilizationWindowSeconds,
                "must be greater than or equal to zero");
        if (rules.StabilizationWindowSeconds > LongestWindow)
            errors.Invalid(path.Child("stabilizationWindowSeconds"), rules.StabilizationWindowSeconds,
                $"must be less than or equal to {LongestWindow}");
        if (rules.SelectPolicy is { } select && select is not ("Max" or "Min" or "Disabled"))
            errors.NotSupported(path.Child("selectPolicy"), select, "Disabled", "Max", "Min");
        if (rules.Tolerance is { Sign: < 0 })
            errors.Invalid(path.Child("tolerance"), rules.Tolerance.ToString(), "must be greater than or equal to 0");
        if (rules.Policies is not { Count: > 0 } policies)
        {
            errors.Required(path.Child("policies"), "must specify at least one Policy");
            return;
        }
        for (int i = 0; i < policies.Count; i++)
            CheckPolicy(policies[i], path.Child("policies").Index(i), errors);
    }

    private static void CheckPolicy(HPAScalingPolicy policy, FieldPath path, FieldErrors errors)
    {
        if (policy.Type is not ("Pods" or "Percent"))
            errors.NotSupported(path.Child("type"), policy.Type, "Percent", "Pods");
        if (policy.Value <= 0)
            errors.Invalid(path.Child("value"), policy.Value, "must be greater than zero");
        if (policy.PeriodSeconds <= 0)
            errors.Invalid(path.Child("periodSeconds"), policy.PeriodSeconds, "must be greater than zero");
        if (policy.PeriodSeconds > LongestPeriod)
            errors.Invalid(path.Child("periodSeconds"), policy.PeriodSeconds, $"must be less than or equal to {LongestPeriod}");
    }
}
