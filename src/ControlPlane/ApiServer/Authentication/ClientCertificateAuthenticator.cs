using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>Authenticates client certificates: the common name is the user, each organization a group. Certificates of any
/// other authority are refused.</summary>
/// <param name="trust">The client certificate authority. It is read each time, so that it can be replaced.</param>
public sealed class ClientCertificateAuthenticator(Func<X509Certificate2Collection> trust, TimeProvider time) : IAuthenticator
{
    private const string Unverified = "x509: certificate signed by unknown authority or not valid for client authentication";

    /// <summary>An authority can expire before the certificates that it has issued.</summary>
    private static readonly TimeSpan VerdictLifetime = TimeSpan.FromMinutes(1);

    // A certificate object lives as long as its connection; building a chain for each request would cost more than the request itself.
    private readonly ConditionalWeakTable<X509Certificate2, Verdict> _verdicts = [];

    /// <summary>Whether a user's UID is taken from the certificate.</summary>
    public bool ReadsUid { get; init; } = true;

    public async ValueTask<AuthenticationResult> AuthenticateAsync(HttpContext http, CancellationToken cancellationToken)
    {
        if (!http.Request.IsHttps) return AuthenticationResult.None;
        var certificate = http.Connection.ClientCertificate ?? await http.Connection.GetClientCertificateAsync(cancellationToken);
        return certificate is null ? AuthenticationResult.None : Authenticate(certificate);
    }

    /// <summary>Authenticates a certificate independently of a connection.</summary>
    public AuthenticationResult Authenticate(X509Certificate2 certificate)
    {
        var now = time.GetUtcNow();
        if (now > certificate.NotAfter || now < certificate.NotBefore)
            return AuthenticationResult.Failure("x509: certificate has expired or is not yet valid");
        var authorities = trust();
        if (!_verdicts.TryGetValue(certificate, out var verdict) || !ReferenceEquals(verdict.Trust, authorities)
            || (now - verdict.Time).Duration() >= VerdictLifetime)
        {
            verdict = verdict?.Renew(authorities, now) ?? Verify(certificate, authorities, now);
            _verdicts.AddOrUpdate(certificate, verdict);
        }

        return verdict.User is { } user ? AuthenticationResult.Success(user) : AuthenticationResult.Failure(Unverified);
    }

    private Verdict Verify(X509Certificate2 certificate, X509Certificate2Collection authorities, DateTimeOffset now)
    {
        var isDirect = TlsTrust.IsIssuedBy(certificate, authorities, CertificateUsage.Client, sent: [], now);
        var isIssued = isDirect || TlsTrust.IsIssuedBy(certificate, authorities, CertificateUsage.Client, now: now);
        return new(authorities, now, isIssued ? UserOf(certificate) : null, isDirect ? [.. authorities] : null);
    }

    private UserInfo? UserOf(X509Certificate2 certificate)
    {
        if (CertificateSubject.Of(certificate) is not { User.Length: > 0 } subject) return null;
        if (ReadsUid && subject.Uids is not ([] or [{ Length: > 0 }])) return null;
        var uid = ReadsUid && subject.Uids is [var only] ? only : "";
        var id = $"X509SHA256={certificate.GetCertHashString(HashAlgorithmName.SHA256).ToLowerInvariant()}";
        var extra = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal) { [UserInfo.CredentialId] = [id] };
        return new UserInfo { Name = subject.User, Uid = uid, Groups = subject.Groups, Extra = extra };
    }

    /// <param name="Issuers">The authorities, if one of them has issued the certificate without intermediates.</param>
    private sealed record Verdict(X509Certificate2Collection Trust, DateTimeOffset Time, UserInfo? User, X509Certificate2[]? Issuers)
    {
        /// <summary>Null if an authority has changed or expired. Otherwise no chain is built, which 5,000 nodes would need 83 times a
        /// second.</summary>
        public Verdict? Renew(X509Certificate2Collection authorities, DateTimeOffset now) =>
            now > Time && Issuers is not null && Issuers.SequenceEqual(authorities, ReferenceEqualityComparer.Instance)
            && Array.TrueForAll(Issuers, issuer => issuer.NotAfter >= now || issuer.NotAfter < Time)
                ? this with { Trust = authorities, Time = now }
                : null;
    }
}
