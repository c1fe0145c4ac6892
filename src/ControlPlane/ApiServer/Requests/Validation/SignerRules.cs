using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>The name of a signer of certificates.</summary>
internal static class SignerRules
{
    /// <summary>A domain, a slash and two further names.</summary>
    private const int LongestSignerName = 571;

    public static void Check(string name, FieldPath at, FieldErrors errors)
    {
        if (name.Length == 0)
            errors.Required(at);
        else if (name == CertificateSigners.LegacyUnknown)
            errors.Invalid(at, name, "the legacy signerName is not allowed via this API version");
        else if (name.Length > LongestSignerName)
            errors.Invalid(at, name, $"must be no more than {LongestSignerName} bytes");
        else if (name.Split('/') is not [var domain, var path])
            errors.Invalid(at, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'");
        else if (!domain.Contains('.'))
            errors.Invalid(at, domain, "should be a domain with at least two segments separated by dots");
        else
            errors.Rule(at, name, NameRules.Dns1123Subdomain(domain) ?? NameRules.Dns1123Subdomain(path));
    }
}
