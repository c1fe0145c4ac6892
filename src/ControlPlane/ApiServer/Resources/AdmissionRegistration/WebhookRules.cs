using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Resources.AdmissionRegistration;

/// <summary>Validation of the webhooks of both kinds of configurations.</summary>
internal static class WebhookRules
{
    private const int NameParts = 3;
    private const int LongestTimeoutSeconds = 30;

    private static readonly string[] SideEffects = ["None", "NoneOnDryRun"];

    public static void Check(IReadOnlyList<IAdmissionWebhook>? webhooks, FieldErrors errors)
    {
        var (at, limits) = (FieldPath.Of("webhooks"), new ExpressionLimits(isStored: false));
        for (var i = 0; i < webhooks?.Count; i++)
        {
            Check(webhooks[i], at.Index(i), limits, errors);
            if (webhooks.Take(i).Any(w => w.Name == webhooks[i].Name)) errors.Duplicate(at.Index(i).Child("name"), webhooks[i].Name);
        }
    }

    private static void Check(IAdmissionWebhook webhook, FieldPath at, ExpressionLimits limits, FieldErrors errors)
    {
        CheckName(webhook.Name, at.Child("name"), errors);
        for (var i = 0; i < webhook.Rules?.Count; i++) MatchRules.Check(webhook.Rules[i], at.Child("rules").Index(i), errors);
        if (webhook.SideEffects is not { } effects)
            errors.Required(at.Child("sideEffects"), $"must specify one of {string.Join(", ", SideEffects)}");
        else if (!SideEffects.Contains(effects)) errors.NotSupported(at.Child("sideEffects"), effects, SideEffects);
        if (webhook.TimeoutSeconds is < 1 or > LongestTimeoutSeconds)
            errors.Invalid(at.Child("timeoutSeconds"), webhook.TimeoutSeconds, "the timeout value must be between 1 and 30 seconds");
        SelectorRules.Check(webhook.NamespaceSelector, at.Child("namespaceSelector"), errors);
        SelectorRules.Check(webhook.ObjectSelector, at.Child("objectSelector"), errors);
        WebhookClientRules.Check(webhook.ClientConfig, at.Child("clientConfig"), errors);
        WebhookClientRules.CheckReviewVersions(webhook.AdmissionReviewVersions, at.Child("admissionReviewVersions"), errors);
        CheckConditions(webhook.MatchConditions ?? [], at.Child("matchConditions"), limits, errors);
    }

    private static void CheckName(string name, FieldPath at, FieldErrors errors)
    {
        if (name.Length == 0) errors.Required(at);
        else if (NameRules.Dns1123Subdomain(name) is { } complaint) errors.Invalid(at, name, complaint);
        else if (name.Split('.').Length < NameParts)
            errors.Invalid(at, name, "should be a domain with at least three segments separated by dots");
    }

    private static void CheckConditions(IReadOnlyList<MatchCondition> conditions, FieldPath at, ExpressionLimits limits, FieldErrors errors)
    {
        var compiled = conditions.Count > MatchRules.MostConditions ? [] : CompiledPolicy.Of(conditions, limits).All;
        foreach (var (i, expression) in compiled.Index())
        {
            if (string.IsNullOrWhiteSpace(expression.Text)) errors.Required(at.Index(i).Child("expression"));
            else if (expression.Error is { } error) errors.Invalid(at.Index(i).Child("expression"), expression.Text, error);
        }
        MatchRules.CheckConditionNames(conditions, at, errors);
    }
}
