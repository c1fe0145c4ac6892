using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Validation of how a webhook is called.</summary>
internal static class WebhookClientRules
{
    private const string Form = "; desired format: https://host[/path]";

    private static readonly string[] ReviewVersions = ["v1", "v1beta1"];

    public static void Check(IWebhookClientConfig? config, FieldPath path, FieldErrors errors)
    {
        if (config is null || (config.Url is null) == (config.Service is null))
            errors.Required(path, "exactly one of url or service is required");
        else if (config.Url is { } url)
            CheckUrl(url, path.Child("url"), errors);
        else
            CheckService(config.Service!, path.Child("service"), errors);
    }

    public static void CheckBundle(byte[]? pem, FieldPath path, FieldErrors errors)
    {
        if (IsBrokenBundle(pem))
            errors.Invalid(path, $"{pem!.Length} bytes", "unable to load root certificates: unable to parse bytes as PEM block");
    }

    /// <summary>An empty bundle stands for the authorities of the machine.</summary>
    public static bool IsBrokenBundle(byte[]? pem)
    {
        if (pem is not { Length: > 0 })
            return false;
        try
        {
            var certificates = new X509Certificate2Collection();
            certificates.ImportFromPem(Encoding.UTF8.GetString(pem));
            return certificates.Count == 0;
        }
        catch (CryptographicException)
        {
            return true;
        }
    }

    public static void CheckReviewVersions(IReadOnlyList<string> versions, FieldPath path, FieldErrors errors)
    {
        string known = string.Join(", ", ReviewVersions);
        if (versions.Count == 0)
        {
            errors.Required(path, $"must specify one of {known}");
            return;
        }
        for (int i = 0; i < versions.Count; i++)
        {
            if (versions.Take(i).Contains(versions[i]))
                errors.Invalid(path.Index(i), versions[i], "duplicate version");
            else
                errors.Rule(path.Index(i), versions[i], NameRules.Dns1035Label(versions[i]));
        }
        if (!versions.Any(ReviewVersions.Contains))
            errors.Invalid(path, new JsonArray([.. versions.Select(v => (JsonNode)v)]), $"must include at least one of {known}");
    }

    private static void CheckUrl(string text, FieldPath path, FieldErrors errors)
    {
        if (!text.Contains(':', StringComparison.Ordinal))
        {
            errors.Invalid(path, "", $"'https' is the only allowed URL scheme{Form}");
            errors.Invalid(path, "", $"host must be specified{Form}");
            return;
        }

        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? url))
        {
            errors.Required(path, $"url must be a valid URL{Form}");
            return;
        }
        if (url.Scheme != Uri.UriSchemeHttps)
            errors.Invalid(path, url.Scheme, $"'https' is the only allowed URL scheme{Form}");
        if (url.Host.Length == 0)
            errors.Invalid(path, url.Host, $"host must be specified{Form}");
        if (url.UserInfo.Length > 0)
            errors.Invalid(path, "", "user information is not permitted in the URL");
        if (url.Fragment.Length > 0)
            errors.Invalid(path, url.Fragment[1..], "fragments are not permitted in the URL");
        if (url.Query.Length > 0)
            errors.Invalid(path, url.Query[1..], "query parameters are not permitted in the URL");
    }

    private static void CheckService(IWebhookService service, FieldPath path, FieldErrors errors)
    {
        errors.RequireText(path.Child("name"), service.Name);
        errors.RequireText(path.Child("namespace"), service.Namespace);
        if (service.Port is { } port && NameRules.PortNumber(port) is { } complaint)
            errors.Invalid(path.Child("port"), port, $"port is not valid: {complaint}");
        if (service.Path is not { Length: > 1 } text)
            return;
        if (text[0] != '/')
            errors.Invalid(path.Child("path"), text, "must start with a '/'");
        string[] segments = text.TrimStart('/').Length == 0 ? [""] : (text.EndsWith('/') ? text[1..^1] : text[1..]).Split('/');
        for (int i = 0; i < segments.Length; i++)
        {
            string? wrong = segments[i].Length == 0 ? $"segment[{i}] may not be empty"
                : NameRules.Dns1123Subdomain(segments[i]) is { } why ? $"segment[{i}]: {why}"
                : null;
            errors.Rule(path.Child("path"), text, wrong);
        }
    }
}
