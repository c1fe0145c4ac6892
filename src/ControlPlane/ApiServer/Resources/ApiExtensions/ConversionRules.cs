using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>How a definition may convert its objects.</summary>
internal static class ConversionRules
{
    public const string Webhook = "Webhook";

    /// <summary>A valid caBundle cannot be replaced with the placeholder that many manifests have.</summary>
    public static void CheckChange(CustomResourceConversion? now, CustomResourceConversion? was, FieldPath path, FieldErrors errors)
    {
        FieldPath bundle = path.Child("webhook").Child("clientConfig").Child("caBundle");
        if (!WebhookClientRules.IsBrokenBundle(was?.Webhook?.ClientConfig?.CaBundle))
            WebhookClientRules.CheckBundle(now?.Webhook?.ClientConfig?.CaBundle, bundle, errors);
    }

    public static void Check(CustomResourceConversion? conversion, FieldPath path, FieldErrors errors)
    {
        FieldPath webhook = path.Child("webhook");
        switch (conversion?.Strategy)
        {
            case null or "":
                break;
            case "None" when conversion.Webhook is not null:
                errors.Forbidden(webhook, "should not be set when strategy is not set to Webhook");
                break;
            case "None":
                break;
            case Webhook when conversion.Webhook?.ClientConfig is null:
                errors.Required(webhook.Child("clientConfig"), "required when strategy is set to Webhook");
                break;
            case Webhook:
                WebhookClientRules.Check(conversion.Webhook.ClientConfig, webhook.Child("clientConfig"), errors);
                WebhookClientRules.CheckReviewVersions(
                    conversion.Webhook.ConversionReviewVersions, webhook.Child("conversionReviewVersions"), errors);
                break;
            default:
                errors.NotSupported(path.Child("strategy"), conversion.Strategy, "None", Webhook);
                break;
        }
    }
}
