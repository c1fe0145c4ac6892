using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Gateway.Tests.World;

internal static class Certificates
{
    /// <summary>Has signed the certificate of the backend <c>tls</c>, whose name is <c>pod.test</c>.</summary>
    public static X509Certificate2 Authority { get; } = Create("authority");

    /// <param name="issuer">Null for a certificate that signs itself, and may sign others.</param>
    public static X509Certificate2 Create(string subject, X509Certificate2? issuer = null, params string[] names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=" + subject, key, HashAlgorithmName.SHA256);
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in names) alternatives.AddDnsName(name);
        if (names.Length > 0) request.CertificateExtensions.Add(alternatives.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(issuer is null, false, 0, critical: true));
        if (issuer is null) return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));

        using var signed = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, [1, .. RandomNumberGenerator.GetBytes(8)]);
        return signed.CopyWithPrivateKey(key);
    }
}
