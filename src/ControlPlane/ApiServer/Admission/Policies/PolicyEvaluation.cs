using System.Text;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>Why a policy refuses a request.</summary>
/// <param name="Reason">Of the answer: Forbidden, Invalid or RequestEntityTooLarge. Older policies may have Unauthorized.</param>
internal sealed record PolicyViolation(string Message, string Reason = "Invalid")
{
    /// <summary>The index of the validation that failed.</summary>
    public int Index { get; init; }

    public Status ResponseTo(AdmissionAttributes a)
    {
        var status = a.Forbidden(Message).Status;
        return status with
        {
            Reason = Reason,
            Code = Reason switch { "Unauthorized" => 401, "Forbidden" => 403, "RequestEntityTooLarge" => 413, _ => 422 },
            Details = (status.Details ?? new StatusDetails()) with { Causes = [new StatusCause { Message = Message }] },
        };
    }
}

/// <summary>Applies the rules of a policy.</summary>
internal static class PolicyEvaluation
{
    private const int MaxAnnotationLength = 10 * 1024;

    /// <param name="ignoresErrors">An expression that fails refuses nothing.</param>
    /// <param name="report">Gets each violation. They are not collected, because their messages can be long.</param>
    /// <param name="annotate">Gets the keys and values of audit annotations.</param>
    public static async ValueTask EvaluateAsync(
        CompiledPolicy policy, PolicyScope scope, bool ignoresErrors, Action<PolicyViolation> report, Action<string, string>? annotate)
    {
        var (matches, error) = await MatchAsync(policy, scope);
        if (error is not null && ErrorsCount()) report(new PolicyViolation(error));
        if (!matches) return;
        foreach (var (index, validation) in policy.Validations.Index())
        {
            var value = await scope.EvaluateAsync(validation.Expression);
            if (value.IsError && ErrorsCount()) report(new PolicyViolation(value.Error!) { Index = index });
            if (value.IsError || value.IsTrue) continue;
            report(new PolicyViolation(await MessageAsync(validation, scope), validation.Rule.Reason ?? "Invalid") { Index = index });
        }

        foreach (var (key, expression) in policy.AuditAnnotations)
        {
            var value = await scope.EvaluateAsync(expression);
            if (value.IsError && !ignoresErrors) report(new PolicyViolation(value.Error!));
            if (value.Kind == CelKind.String && value.AsString.Trim() is { Length: > 0 } text)
                annotate?.Invoke(key, text[..Math.Min(text.Length, MaxAnnotationLength)]);
        }

        bool ErrorsCount() => !ignoresErrors || scope.ExceededOwnLimit;
    }

    /// <summary>Whether all match conditions are true. One that is false decides, even if another one fails.</summary>
    public static async ValueTask<(bool Matches, string? Error)> MatchAsync(CompiledPolicy policy, PolicyScope scope)
    {
        string? error = null;
        foreach (var (name, expression) in policy.MatchConditions)
        {
            var value = await scope.EvaluateAsync(expression);
            if (value.IsFalse) return (false, null);
            if (!value.IsTrue) error ??= $"matchCondition {name}: {value}";
        }

        return (error is null, error);
    }

    private static async ValueTask<string> MessageAsync(CompiledValidation validation, PolicyScope scope)
    {
        if (validation.Message is not null && await scope.EvaluateAsync(validation.Message) is { Kind: CelKind.String } value
            && value.AsString.Trim() is { Length: > 0 } message && !message.Contains('\n', StringComparison.Ordinal)
            && Encoding.UTF8.GetByteCount(message) <= CelLimits.MessageBytes)
            return message;
        return validation.Failure;
    }
}
