using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Formats;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>A valid spec of a Certificate. It tells whether a certificate is up to date, and issues new ones.</summary>
internal sealed class CertificateOrder
{
    private readonly KeyChoice _key;
    private readonly X500DistinguishedName _subject;
    private readonly List<X509Extension> _extensions;
    private readonly TimeSpan _duration;
    private readonly TimeSpan _renewBefore;

    /// <summary>Serial numbers begin with a digest of the spec. In an annotation, it would differ between the runs of a search whenever
    /// the spec has an address or a generated name.</summary>
    private readonly byte[] _serialPrefix;

    /// <exception cref="NotReadyException">The spec is not valid.</exception>
    public CertificateOrder(CertificateSpec spec)
    {
        _key = KeyChoice.Of(spec.PrivateKey ?? new());
        _subject = CertificateContent.Subject(spec);
        _extensions = [.. CertificateContent.Extensions(spec, _subject.Name.Length > 0)];
        _duration = Duration("duration", spec.Duration) ?? TimeSpan.FromDays(90);
        if (_duration < TimeSpan.FromHours(1)) throw NotReadyException.Invalid("spec.duration must be at least 1h");
        if (spec.RenewBeforePercentage is < 1 or > 99) throw NotReadyException.Invalid("spec.renewBeforePercentage must be from 1 to 99");
        _renewBefore = Duration("renewBefore", spec.RenewBefore) ?? _duration * (spec.RenewBeforePercentage / 100.0) ?? _duration / 3;
        if (_renewBefore <= TimeSpan.Zero || _renewBefore > _duration - TimeSpan.FromSeconds(1))
            throw NotReadyException.Invalid("spec.renewBefore must be positive, and less than spec.duration");
        var content = spec with { SecretTemplate = null, RenewBefore = null, RenewBeforePercentage = null, RevisionHistoryLimit = null };
        var digest = SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(content, SpecJson.Default.CertificateSpec));
        _serialPrefix = [1, .. digest.AsSpan(0, 7)];
    }

    public DateTimeOffset RenewalTime(X509Certificate2 certificate) => certificate.NotAfter.ToUniversalTime() - _renewBefore;

    public bool IsMetBy(X509Certificate2 certificate, DateTimeOffset now) =>
        certificate.SerialNumberBytes.Span.StartsWith(_serialPrefix) && now < RenewalTime(certificate);

    /// <summary>Returns the files of the Secret. As in cert-manager, the chain has no root, and <c>ca.crt</c> has nothing else.</summary>
    /// <param name="authority">Null for a self-signed certificate.</param>
    /// <param name="previous">What the Secret has now.</param>
    public Dictionary<string, byte[]> Issue(KeyPair? authority, KeyPair? previous, DateTimeOffset now)
    {
        using var created = previous is not null && _key.Keeps(previous.Key) ? null : _key.Create();
        var key = created ?? previous!.Key;
        var request = new CertificateRequest(_subject, new PublicKey(key), HashAlgorithmName.SHA256);
        _extensions.ForEach(request.CertificateExtensions.Add);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        if (authority?.Certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is { } identifier)
            request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(identifier));
        byte[] serial = [.. _serialPrefix, .. RandomNumberGenerator.GetBytes(8)];
        var issuer = authority?.Certificate.SubjectName ?? _subject;
        using var issued = request.Create(issuer, Signer(authority?.Key ?? key), now, now + _duration, serial);

        var above = authority?.Chain ?? [];
        return new(StringComparer.Ordinal)
        {
            [KeyPair.CertificateFile] = Pem(above.Where(certificate => certificate.Subject != certificate.Issuer).Prepend(issued)),
            [KeyPair.KeyFile] = Encoding.ASCII.GetBytes(_key.Export(key) + "\n"),
            [KeyPair.AuthorityFile] = Pem([above.LastOrDefault(issued)]),
        };
    }

    private static X509SignatureGenerator Signer(AsymmetricAlgorithm key) => key is RSA rsa
        ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
        : X509SignatureGenerator.CreateForECDsa((ECDsa)key);

    private static byte[] Pem(IEnumerable<X509Certificate2> certificates) =>
        Encoding.ASCII.GetBytes(string.Concat(certificates.Select(certificate => certificate.ExportCertificatePem() + "\n")));

    private static TimeSpan? Duration(string field, string? text) => text is null ? null
        : GoDuration.TryParse(text, out var value) ? value
        : throw NotReadyException.Invalid($"spec.{field}: \"{text}\" is not a duration such as 2160h");
}
