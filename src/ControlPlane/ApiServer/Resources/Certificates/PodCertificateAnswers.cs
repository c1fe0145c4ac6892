using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.ControlPlane.ApiServer.Resources.Certificates;

/// <summary>The rules for the status of a PodCertificateRequest. As in Kubernetes, most errors end the check.</summary>
internal static class PodCertificateAnswers
{
    private const int MaxChainBytes = 100 * 1024;

    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RefreshMargin = TimeSpan.FromMinutes(10);
    private static readonly FieldPath Status = FieldPath.Of("status");
    private static readonly FieldPath Chain = Status.Child("certificateChain");

    public static void Check(PodCertificateRequest request, PodCertificateRequest old, DateTimeOffset now, FieldErrors errors)
    {
        PodCertificateRequestStatus status = request.Status ?? new();
        CheckConditions(status.Conditions ?? [], errors);
        if (errors.Count > 0)
            return;

        Condition? answer = PodCertificates.AnswerTo(request);
        if (PodCertificates.AnswerTo(old) is not null)
            RequireSame(old.Status!, "immutable after PodCertificateRequest is issued, denied, or failed");
        else if (answer is null)
            RequireSame(old.Status ?? new(), "status is immutable unless transitioning to \"Issued\", \"Denied\", or \"Failed\"");
        else if (answer.Type != PodCertificates.Issued)
            RequireSame(new() { Conditions = status.Conditions },
                "non-condition status fields must be empty when denying or failing the PodCertificateRequest");
        else
            CheckIssued(old.Spec!, status, now, errors);

        void RequireSame(PodCertificateRequestStatus expected, string detail)
        {
            if (!JsonEquality.Same(status, expected))
                errors.Invalid(Status, FieldError.NoValue, detail);
        }
    }

    private static void CheckConditions(IReadOnlyList<Condition> conditions, FieldErrors errors)
    {
        int answers = 0;
        foreach (var (index, condition) in conditions.Index())
        {
            FieldPath at = Status.Child("conditions").Child($"[{index}]");
            if (!PodCertificates.Answers.Contains(condition.Type, StringComparer.Ordinal))
            {
                errors.NotSupported(at.Child("type"), condition.Type, PodCertificates.Answers);
                continue;
            }

            if (++answers > 1)
                errors.Invalid(at.Child("type"), condition.Type,
                    "There may be at most one condition with type \"Issued\", \"Denied\", or \"Failed\"");
            if (condition.Status != "True")
                errors.NotSupported(at.Child("status"), condition.Status, "True");
        }

        ConditionRules.Check(conditions, Status.Child("conditions"), errors);
    }

    private static void CheckIssued(PodCertificateRequestSpec spec, PodCertificateRequestStatus status, DateTimeOffset now,
        FieldErrors errors)
    {
        string pem = status.CertificateChain ?? "";
        if (pem.Length > MaxChainBytes)
        {
            errors.Add(FieldError.TooLong(Chain, MaxChainBytes));
            return;
        }

        var blocks = TrustBundles.Blocks(pem);
        if (ProblemOf(blocks) is { } problem)
        {
            errors.Invalid(Chain, pem, problem);
            return;
        }

        using X509Certificate2 leaf = X509CertificateLoader.LoadCertificate(blocks[0].Der);
        CheckNames(leaf, errors);
        byte[] requestedKey = SigningRequest.Load(spec.StubPkcs10Request!).PublicKey.ExportSubjectPublicKeyInfo();
        if (!leaf.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(requestedKey))
        {
            errors.Invalid(Chain, pem, "leaf certificate was not issued to the requested public key");
            return;
        }

        if (status.NotBefore is null)
            errors.Required(Status.Child("notBefore"), "must be present and consistent with the issued certificate");
        if (status.NotAfter is null)
            errors.Required(Status.Child("notAfter"), "must be present and consistent with the issued certificate");
        if (status.BeginRefreshAt is null)
            errors.Required(Status.Child("beginRefreshAt"), "must be present and in the range [notbefore+10min, notafter-10min]");
        if (errors.Count == 0 && FirstWrongTime(spec, status, leaf, now) is { } error)
            errors.Add(error);
    }

    private static string? ProblemOf(List<(string Label, byte[] Der)> blocks)
    {
        if (blocks.Count == 0)
            return "issued certificate chain must contain at least one certificate";
        foreach (var (index, (label, der)) in blocks.Index())
        {
            if (label != TrustBundles.CertificateLabel)
                return "issued certificate chain must consist entirely of CERTIFICATE PEM blocks";
            try
            {
                using var certificate = X509CertificateLoader.LoadCertificate(der);
                _ = DnsNames(certificate).Count();
            }
            catch (CryptographicException)
            {
                return $"{(index == 0 ? "leaf" : "intermediate")} certificate does not parse as valid X.509";
            }
        }

        return null;
    }

    private static IEnumerable<string> DnsNames(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(names => names.EnumerateDnsNames());

    private static void CheckNames(X509Certificate2 leaf, FieldErrors errors)
    {
        foreach (string name in DnsNames(leaf))
        {
            if (name.Length == 0)
                errors.Invalid(Chain, name, "leaf certificate should not contain empty DNSName");
            if (name.Contains("..", StringComparison.Ordinal))
                errors.Invalid(Chain, name, "leaf certificate's DNSName should not contain '..'");
            if (name.StartsWith('.') || name.EndsWith('.'))
                errors.Invalid(Chain, name, "leaf certificate's DNSName should not start or end with '.'");
        }
    }

    private static FieldError? FirstWrongTime(PodCertificateRequestSpec spec, PodCertificateRequestStatus status, X509Certificate2 leaf,
        DateTimeOffset now)
    {
        DateTimeOffset notBefore = status.NotBefore!.Value.Value;
        DateTimeOffset notAfter = status.NotAfter!.Value.Value;
        DateTimeOffset refresh = status.BeginRefreshAt!.Value.Value;
        TimeSpan lifetime = notAfter - notBefore;
        if (notBefore != leaf.NotBefore.ToUniversalTime())
            return Wrong("notBefore", notBefore, "must be set to the NotBefore time encoded in the leaf certificate");
        if ((notBefore - now).Duration() >= MaxClockSkew)
            return Wrong("notBefore", notBefore, "must be set to within 5 minutes of kube-apiserver's current time");
        if (notAfter != leaf.NotAfter.ToUniversalTime())
            return Wrong("notAfter", notAfter, "must be set to the NotAfter time encoded in the leaf certificate");
        if (lifetime.TotalSeconds < PodCertificates.MinLifetimeSeconds)
            return FieldError.Invalid(Chain, (long)lifetime.TotalNanoseconds, "leaf certificate lifetime must be >= 1 hour");
        if (lifetime.TotalSeconds > spec.MaxExpirationSeconds)
            return FieldError.Invalid(Chain, (long)lifetime.TotalNanoseconds,
                $"leaf certificate lifetime must be <= spec.maxExpirationSeconds ({spec.MaxExpirationSeconds})");
        if (refresh < notBefore + RefreshMargin)
            return Wrong("beginRefreshAt", refresh, "must be at least 10 minutes after status.notBefore");
        if (refresh > notAfter - RefreshMargin)
            return Wrong("beginRefreshAt", refresh, "must be at least 10 minutes before status.notAfter");
        return null;

        static FieldError Wrong(string field, DateTimeOffset time, string detail) =>
            FieldError.Invalid(Status.Child(field), new Time(time).ToString(), detail);
    }
}
