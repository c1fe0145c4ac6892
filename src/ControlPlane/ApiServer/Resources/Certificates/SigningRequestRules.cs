using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.ControlPlane.ApiServer.Resources.Certificates;

/// <summary>Rules for the spec of a new certificate signing request.</summary>
internal static class SigningRequestRules
{
    private const int ShortestSeconds = 600;

    /// <summary>A domain, a slash and two further names.</summary>
    private const int LongestSignerName = 571;

    public static void Check(CertificateSigningRequestSpec spec, FieldPath at, FieldErrors errors)
    {
        try
        {
            SigningRequest.Parse(spec.Request);
        }
        catch (FormatException e)
        {
            errors.Invalid(at.Child("request"), spec.Request is null ? null : Convert.ToBase64String(spec.Request), e.Message);
        }
        CheckUsages(spec.Usages ?? [], at.Child("usages"), errors);
        CheckSigner(spec.SignerName, at.Child("signerName"), errors);
        if (spec.ExpirationSeconds < ShortestSeconds)
            errors.Invalid(at.Child("expirationSeconds"), spec.ExpirationSeconds,
                "may not specify a duration less than 600 seconds (10 minutes)");
    }

    private static void CheckUsages(IReadOnlyList<string> usages, FieldPath at, FieldErrors errors)
    {
        if (usages.Count == 0)
            errors.Required(at);
        for (int i = 0; i < usages.Count; i++)
        {
            if (!CertificateUsages.All.Contains(usages[i]))
                errors.NotSupported(at.Index(i), usages[i], CertificateUsages.All);
            else if (usages.Take(i).Contains(usages[i]))
                errors.Duplicate(at.Index(i), usages[i]);
        }
    }

    private static void CheckSigner(string name, FieldPath at, FieldErrors errors)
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
