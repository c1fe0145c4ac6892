using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>Decides whether a client accepts the certificate of a server, and says why not in the words of Kubernetes.</summary>
internal static class ServerVerification
{
    private const int MaxQuotedLength = 512;
    private const string UnknownAuthority = "x509: certificate signed by unknown authority";

    /// <summary>The names in a certificate are shown only if its issuer is trusted.</summary>
    /// <param name="errors">The result of the platform's own check.</param>
    /// <param name="trust">Null for the authorities of the machine.</param>
    /// <returns>Null if the certificate is accepted.</returns>
    public static string? Problem(string host, X509Certificate? peer, X509Chain? chain, SslPolicyErrors errors,
        X509Certificate2Collection? trust)
    {
        if (peer is not X509Certificate2 certificate) return "the server sent no certificate";
        var sent = chain is null ? null : new X509Certificate2Collection(chain.ChainElements.Select(e => e.Certificate).ToArray());
        host = host.Trim('[', ']');
        try
        {
            var isIssued = trust is null
                ? errors is SslPolicyErrors.None or SslPolicyErrors.RemoteCertificateNameMismatch
                : TlsTrust.IsIssuedBy(certificate, trust, CertificateUsage.Server, sent);
            if (!isIssued) return ChainProblem(certificate, sent, trust);

            // The platform's own check also accepts the common name, which authorities and name constraints often do not restrict.
            // On macOS it also reports a wrong name if a certificate breaks Apple's rules, for example by being valid for ten years.
            return (!errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) || !Platform.UsesLinuxCalls)
                && certificate.MatchesHostname(host, allowWildcards: true, allowCommonName: false)
                ? null
                : NameProblem(certificate, host);
        }
        catch (ArgumentException)
        {
            return $"x509: cannot validate certificate for {host}";
        }
        catch (CryptographicException)
        {
            return "x509: malformed certificate";
        }
    }

    private static string ChainProblem(X509Certificate2 certificate, X509Certificate2Collection? sent, X509Certificate2Collection? trust)
    {
        if (trust is []) return "unable to load root certificates: the CA bundle contains no certificate in PEM format";
        if (TimeProblem(certificate) is { } expired) return expired;
        string?[] issuers = [.. (trust ?? []).Concat(sent ?? []).Where(c => c.Subject == certificate.Issuer).Select(TimeProblem)];
        if (issuers.Length > 0 && !issuers.Contains(null)) return $"{issuers[0]} (the certificate of the issuer)";
        if (certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .Any(e => e.EnhancedKeyUsages[TlsTrust.ServerPurpose.Value!] is null))
            return "x509: certificate specifies an incompatible key usage";
        return trust is null ? $"{UnknownAuthority} (no CA bundle is set, so the authorities of the machine were used)" : UnknownAuthority;
    }

    private static string? TimeProblem(X509Certificate2 certificate)
    {
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        var (start, end) = (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        if (start <= now && now <= end) return null;
        var (relation, limit) = now < start ? ("before", start) : ("after", end);
        return string.Create(CultureInfo.InvariantCulture,
            $"x509: certificate has expired or is not yet valid: current time {now:s}Z is {relation} {limit:s}Z");
    }

    private static string NameProblem(X509Certificate2 certificate, string host)
    {
        var isAddress = IPAddress.TryParse(host, out _);
        var names = string.Join(", ", certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(e => isAddress ? e.EnumerateIPAddresses().Select(address => address.ToString()) : e.EnumerateDnsNames()));
        if (names.Length > 0) return $"x509: certificate is valid for {Quote(names)}, not {host}";
        if (isAddress) return $"x509: cannot validate certificate for {host} because it doesn't contain any IP SANs";
        return certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false) == host
            ? "x509: certificate relies on legacy Common Name field, use SANs instead"
            : $"x509: certificate is not valid for any names, but wanted to match {host}";
    }

    private static string Quote(string text) =>
        string.Concat(text.Take(MaxQuotedLength).Select(c => c is >= ' ' and <= '~' ? c : '?'))
        + (text.Length > MaxQuotedLength ? "..." : "");
}
