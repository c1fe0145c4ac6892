using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Workloads;

/// <summary>Validation common to the kinds that keep pods running: a selector that matches the template, counts and percentages.</summary>
public static class WorkloadRules
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    /// <param name="kind">The name in messages: <c>deployment</c>. The errors differ slightly by kind, as in Kubernetes.</param>
    public static void SelectorAndTemplate(LabelSelector? selector, PodTemplateSpec? template, string kind, FieldErrors errors)
    {
        FieldPath at = Spec.Child("selector");
        int before = errors.Count;
        SelectorRules.Check(selector, at, errors);
        bool isInvalid = errors.Count > before;
        if (selector is null)
            errors.Required(at);
        if (selector is not null && SelectorRules.IsEmpty(selector))
            errors.Invalid(at, InternalValue.Of(selector), $"empty selector is invalid for {kind}");
        else if (isInvalid && kind != "daemonset")
            errors.Invalid(at, InternalValue.Of(selector), kind == "statefulset" ? "" : "invalid label selector");
        else if (!isInvalid && (selector is null || !Selector.From(selector).Matches(template?.Metadata?.Labels)))
            Mismatch(template, errors);
        PodSpecRules.Template(template, Spec.Child("template"), errors);
    }

    public static void Mismatch(PodTemplateSpec? template, FieldErrors errors) =>
        errors.Invalid(FieldPath.Of("spec", "template", "metadata", "labels"), JsonEquality.ToNode(template?.Metadata)?["labels"],
            "`selector` does not match template `labels`");

    /// <summary>Pods of these kinds must always be restarted.</summary>
    public static void RunsForever(PodTemplateSpec? template, string kind, FieldErrors errors)
    {
        FieldPath at = Spec.Child("template").Child("spec");
        if (template?.Spec?.RestartPolicy is { Length: > 0 } policy && policy != "Always")
            errors.NotSupported(at.Child("restartPolicy"), policy, "Always");
        if (template?.Spec?.ActiveDeadlineSeconds is not null)
            errors.Forbidden(at.Child("activeDeadlineSeconds"), $"activeDeadlineSeconds in {kind} is not Supported");
    }

    public static void Counts(int? replicas, int? minReadySeconds, int? revisionHistoryLimit, FieldErrors errors)
    {
        errors.NonNegative(Spec.Child("replicas"), replicas);
        errors.NonNegative(Spec.Child("minReadySeconds"), minReadySeconds);
        errors.NonNegative(Spec.Child("revisionHistoryLimit"), revisionHistoryLimit);
    }

    /// <summary>The numbers in the status of these kinds count pods or generations.</summary>
    /// <param name="except">A member that Kubernetes does not check for this kind.</param>
    public static FieldErrors StatusCounts(ApiObject obj, string? except = null)
    {
        var errors = new FieldErrors();
        foreach ((string name, JsonNode? value) in obj.StatusMembers)
            if (name != except && value is JsonValue count && count.GetValueKind() == JsonValueKind.Number
                && count.ToJsonString() is ['-', ..])
                errors.Invalid(FieldPath.Of("status", name), count, "must be greater than or equal to 0");
        return errors;
    }

    /// <summary>The same for kinds that count replicas: the ready ones are among them, and the available ones among those.</summary>
    /// <param name="parts">The members that count some of the replicas.</param>
    public static FieldErrors ReplicaCounts(ApiObject obj, params string[] parts)
    {
        FieldErrors errors = StatusCounts(obj);
        foreach (string part in parts.Where(part => Count(part) > Count("replicas")))
            errors.Invalid(FieldPath.Of("status", part), Count(part), "cannot be greater than status.replicas");
        if (Count("availableReplicas") > Count("readyReplicas"))
            errors.Invalid(FieldPath.Of("status", "availableReplicas"), Count("availableReplicas"), "cannot be greater than readyReplicas");
        return errors;

        int Count(string name) => (int?)obj.StatusMembers.FirstOrDefault(member => member.Key == name).Value ?? 0;
    }

    /// <summary>The count is part of the hash of a template, so a lower one would lead to a name that is taken.</summary>
    public static IEnumerable<FieldError> CollisionCount(int? now, int? before) => (now ?? 0) < before
        ? [FieldError.Invalid(FieldPath.Of("status", "collisionCount"), now ?? 0, "cannot be decremented")]
        : [];

    /// <summary>A number of pods or a percentage of them, neither negative.</summary>
    public static void NumberOrPercent(IntOrString? value, FieldPath path, FieldErrors errors)
    {
        if (value is not { } v)
            return;
        if (v.Text is null)
            errors.NonNegative(path, v.Int);
        else if (!IsPercent(v.Text))
            errors.Invalid(path, v.Text,
                "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')");
    }

    public static void AtMostAll(IntOrString? value, FieldPath path, FieldErrors errors)
    {
        if (value?.Text is { } text && IsPercent(text) && int.Parse(text[..^1], System.Globalization.CultureInfo.InvariantCulture) > 100)
            errors.Invalid(path, text, "must not be greater than 100%");
    }

    public static bool IsZero(IntOrString? value) => value is null || value.Value.Resolve(100, roundUp: true) == 0;

    private static bool IsPercent(string text) => text.Length is > 1 and < 8 && text[^1] == '%' && text[..^1].All(char.IsAsciiDigit);
}
