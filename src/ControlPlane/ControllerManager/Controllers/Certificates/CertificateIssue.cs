using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Certificates;

/// <summary>Turns a request into a certificate. Only what the signer has checked is copied from the request.</summary>
public static class CertificateIssue
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMinutes(10);

    /// <param name="longest">How long a certificate may be valid.</param>
    /// <returns>The certificate in PEM.</returns>
    /// <exception cref="FormatException">The signer refuses the request. The message says why.</exception>
    public static byte[] Sign(CertificateSigningRequestSpec spec, CertificateAuthority authority, TimeSpan longest, DateTimeOffset now)
    {
        var request = SigningRequest.Parse(spec.Request);
        IReadOnlyList<string> usages = spec.Usages ?? [];
        if (CertificateSigners.Refuse(spec.SignerName, request, usages) is { } reason)
            throw new FormatException(reason);
        var certificate = new CertificateRequest(request.Subject, request.PublicKey, HashAlgorithmName.SHA256);
        if (CertificateUsages.Keys(usages) is var keys && keys != default)
            certificate.CertificateExtensions.Add(new X509KeyUsageExtension(keys, critical: true));
        if (CertificateUsages.Extended(usages) is { Count: > 0 } purposes)
            certificate.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(Identifiers(purposes), critical: false));
        if (AlternativeNames(request) is { } names)
            certificate.CertificateExtensions.Add(names);
        return Encoding.ASCII.GetBytes(authority.Sign(certificate, now + Duration(spec.ExpirationSeconds, longest)));
    }

    private static OidCollection Identifiers(IReadOnlyList<string> purposes)
    {
        var result = new OidCollection();
        foreach (string purpose in purposes)
            result.Add(new Oid(purpose));
        return result;
    }

    private static TimeSpan Duration(int? seconds, TimeSpan longest)
    {
        if (seconds is not { } wanted)
            return longest;
        var duration = TimeSpan.FromSeconds(wanted);
        return duration > longest ? longest : duration < Shortest ? Shortest : duration;
    }

    /// <exception cref="FormatException">A name cannot be written into a certificate.</exception>
    private static X509Extension? AlternativeNames(SigningRequest request)
    {
        if (request.DnsNames.Count + request.IpAddresses.Count + request.EmailAddresses.Count + request.Uris.Count == 0)
            return null;
        var names = new SubjectAlternativeNameBuilder();
        try
        {
            request.DnsNames.ForEach(names.AddDnsName);
            request.IpAddresses.ForEach(names.AddIpAddress);
            request.EmailAddresses.ForEach(names.AddEmailAddress);
            request.Uris.ForEach(uri => names.AddUri(new Uri(uri)));
            return names.Build();
        }
        catch (Exception e) when (e is ArgumentException or UriFormatException or CryptographicException)
        {
            throw new FormatException($"invalid subjectAltName: {e.Message}", e);
        }
    }
}
