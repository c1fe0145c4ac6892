using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>The certificate in a TLS Secret, with its key and the certificates of its authorities.</summary>
internal sealed class KeyPair : IDisposable
{
    public const string CertificateFile = "tls.crt", KeyFile = "tls.key", AuthorityFile = "ca.crt";

    private readonly X509Certificate2Collection _chain = [];
    private AsymmetricAlgorithm? _key;

    public X509Certificate2 Certificate => _chain[0];

    public AsymmetricAlgorithm Key => _key!;

    /// <summary>From the certificate itself to the highest authority that is known.</summary>
    public IEnumerable<X509Certificate2> Chain => _chain.DistinctBy(certificate => certificate.Thumbprint, StringComparer.Ordinal);

    public static string TextOf(Secret? secret, string file) => Encoding.UTF8.GetString(secret?.Data?.GetValueOrDefault(file) ?? []);

    /// <returns>Null unless the Secret has a certificate and its RSA or ECDSA key.</returns>
    public static KeyPair? Read(Secret? secret)
    {
        var pair = new KeyPair();
        if (pair.TryImport(secret)) return pair;
        pair.Dispose();
        return null;
    }

    public void Dispose()
    {
        _key?.Dispose();
        foreach (var certificate in _chain) certificate.Dispose();
    }

    private bool TryImport(Secret? secret)
    {
        const string Rsa = "1.2.840.113549.1.1.1";
        try
        {
            _chain.ImportFromPem(TextOf(secret, CertificateFile));
            if (_chain.Count == 0) return false;
            _chain.ImportFromPem(TextOf(secret, AuthorityFile));
            _key = Certificate.GetKeyAlgorithm() == Rsa ? RSA.Create() : ECDsa.Create();
            _key.ImportFromPem(TextOf(secret, KeyFile));
            return _key.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(Certificate.PublicKey.ExportSubjectPublicKeyInfo());
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return false;
        }
    }
}
