using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.ControlPlane.ApiServer.Resources.Certificates;

/// <summary>Rules for the spec of a new certificate signing request.</summary>
internal static class SigningRequestRules
{
    private const int ShortestSeconds = 600;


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
        SignerRules.Check(spec.SignerName, at.Child("signerName"), errors);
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
}
