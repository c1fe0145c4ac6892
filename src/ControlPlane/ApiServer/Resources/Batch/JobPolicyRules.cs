using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Batch;

namespace MiniKube.ControlPlane.ApiServer.Resources.Batch;

/// <summary>Validation of the failure and success policies of a job.</summary>
internal static class JobPolicyRules
{
    private const int MostRules = 20;
    private const int MostExitCodes = 255;

    public static void Check(JobSpec spec, FieldPath path, FieldErrors errors)
    {
        errors.Each(path.Child("podFailurePolicy").Child("rules"), spec.PodFailurePolicy?.Rules, MostRules,
            (at, rule) => Failure(spec, rule, at, errors));
        if (spec is { PodFailurePolicy: not null, PodReplacementPolicy: not (null or "Failed") })
            errors.NotSupported(path.Child("podReplacementPolicy"), spec.PodReplacementPolicy, "Failed");
        if (spec.SuccessPolicy is not { } policy)
            return;
        FieldPath success = path.Child("successPolicy");
        if (spec.CompletionMode != "Indexed")
            errors.Invalid(success, InternalValue.Of(policy), "requires indexed completion mode");
        else if (policy.Rules.Count == 0)
            errors.Required(success.Child("rules"), "at least one rules must be specified when the successPolicy is specified");
        else
            errors.Each(success.Child("rules"), policy.Rules, MostRules, (at, rule) => Success(rule, spec.Completions ?? 0, at, errors));
    }

    private static void Failure(JobSpec spec, PodFailurePolicyRule rule, FieldPath path, FieldErrors errors)
    {
        errors.RequireText(path.Child("action"), rule.Action, "valid values: [\"Count\" \"FailIndex\" \"FailJob\" \"Ignore\"]");
        if (rule.Action == "FailIndex" && spec.BackoffLimitPerIndex is null)
            errors.Invalid(path.Child("action"), rule.Action, "requires the backoffLimitPerIndex to be set");
        if (rule.OnExitCodes is { } codes)
            ExitCodes(spec, codes, path.Child("onExitCodes"), errors);
        errors.Each(path.Child("onPodConditions"), rule.OnPodConditions, MostRules, (at, condition) =>
        {
            errors.IfPresent(at.Child("type"), condition.Type, NameRules.QualifiedName);
            if (condition.Status is { Length: > 0 } and not ("True" or "False" or "Unknown"))
                errors.NotSupported(at.Child("status"), condition.Status, "False", "True", "Unknown");
        });
        bool conditions = rule.OnPodConditions is { Count: > 0 };
        if (rule.OnExitCodes is null && !conditions)
            errors.Invalid(path, FieldError.NoValue, "specifying one of OnExitCodes and OnPodConditions is required");
        if (rule.OnExitCodes is not null && conditions)
            errors.Invalid(path, FieldError.NoValue, "specifying both OnExitCodes and OnPodConditions is not supported");
    }

    private static void ExitCodes(JobSpec spec, PodFailurePolicyOnExitCodesRequirement codes, FieldPath path, FieldErrors errors)
    {
        errors.RequireText(path.Child("operator"), codes.Operator, "valid values: [\"In\" \"NotIn\"]");
        var pod = spec.Template?.Spec;
        if (codes.ContainerName is { } name && !(pod?.Containers ?? []).Concat(pod?.InitContainers ?? []).Any(c => c.Name == name))
            errors.Invalid(path.Child("containerName"), name, "must be one of the container or initContainer names in the pod template");
        FieldPath values = path.Child("values");
        if (codes.Values.Count == 0)
            errors.Invalid(values, null, "at least one value is required");
        var seen = new HashSet<int>();
        errors.Each(values, codes.Values, MostExitCodes, (at, code) =>
        {
            if (code == 0 && codes.Operator == "In")
                errors.Invalid(at, code, "must not be 0 for the In operator");
            if (!seen.Add(code))
                errors.Duplicate(at, code);
        });
        if (!codes.Values.SequenceEqual(codes.Values.Order()))
            errors.Invalid(values, new JsonArray([.. codes.Values.Select(v => (JsonNode)v)]), "must be ordered");
    }

    private static void Success(SuccessPolicyRule rule, int completions, FieldPath path, FieldErrors errors)
    {
        if (rule is { SucceededCount: null, SucceededIndexes: null })
            errors.Required(path, "at least one of succeededCount or succeededIndexes must be specified");
        var list = IndexList.Parse(rule.SucceededIndexes, completions);
        list.Report(path, "succeededIndexes", errors);
        long indexes = list.Ranges.Sum(range => range.Last - range.First + 1L);
        FieldPath count = path.Child("succeededCount");
        errors.NonNegative(count, rule.SucceededCount);
        if (rule.SucceededCount > completions)
            errors.Invalid(count, rule.SucceededCount,
                $"must be less than or equal to {completions} (the number of specified completions)");
        if (rule.SucceededIndexes is not null && rule.SucceededCount > indexes)
            errors.Invalid(count, rule.SucceededCount,
                $"must be less than or equal to {indexes} (the number of indexes in the specified succeededIndexes field)");
    }
}
