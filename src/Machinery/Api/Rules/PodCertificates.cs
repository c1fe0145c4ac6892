using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The rules for the certificates of pods that both their volumes and their requests follow.</summary>
public static class PodCertificates
{
    public const string Issued = "Issued";
    public const int MinLifetimeSeconds = 60 * 60;

    public static IReadOnlyList<string> Answers { get; } = [Issued, "Denied", "Failed"];

    public static IReadOnlyList<string> KeyTypes { get; } = ["RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"];

    /// <summary>A day for the signers of Kubernetes, and 91 days for others.</summary>
    public static int MaxLifetimeSeconds(string signer)
    {
        var domain = signer.Split('/')[0];
        var isOfKubernetes = domain == "kubernetes.io" || domain.EndsWith(".kubernetes.io", StringComparison.Ordinal);
        return (isOfKubernetes ? 1 : 91) * 24 * 60 * 60;
    }

    /// <returns>Null while the signer has not answered.</returns>
    public static Condition? AnswerTo(PodCertificateRequest request) =>
        request.Status?.Conditions?.LastOrDefault(condition => Answers.Contains(condition.Type, StringComparer.Ordinal));
}
