using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Node.Kubelet.Certificates;

/// <summary>A certificate of this node and its key, in one file that only this kubelet writes.</summary>
public sealed class CertificateFile
{
    private volatile X509Certificate2? _current;

    public CertificateFile(string path)
    {
        Path = path;
        _current = Read();
    }

    public string Path { get; }

    /// <summary>Null if no certificate has been issued yet, or the file cannot be used.</summary>
    public X509Certificate2? Current => _current;

    public bool IsValidAt(DateTimeOffset now) => _current is { } current && IsValid(current, now);

    /// <summary>Takes over a certificate from elsewhere if it is better: a valid one is preferred, then a newer one. So both a renewed
    /// certificate and a replaced kubeconfig survive a restart, and a node that was off for too long to renew can still connect.</summary>
    /// <param name="isNew">It has just been provided. Only then does it replace a newer one that is not valid yet, because the clock of
    /// a node that has just booted may be wrong.</param>
    public void Offer(string certificatePem, string keyPem, DateTimeOffset now, bool isNew = false)
    {
        using var offered = X509Certificate2.CreateFromPem(certificatePem);
        if (_current is not { } current || IsBetterThan(current)) Save(certificatePem, keyPem);

        bool IsBetterThan(X509Certificate2 own) => IsValid(own, now)
            ? IsValid(offered, now) && offered.NotBefore > own.NotBefore
            : offered.NotBefore > own.NotBefore || (isNew && IsValid(offered, now))
                || (own.NotAfter.ToUniversalTime() <= now && offered.NotAfter > own.NotAfter);
    }

    /// <exception cref="CryptographicException">The key does not belong to the certificate.</exception>
    public void Save(string certificatePem, string keyPem)
    {
        var certificate = PemFiles.ParseCertificate(certificatePem, keyPem);
        PemFiles.WritePrivate(Path, $"{certificatePem.TrimEnd()}\n{keyPem.TrimEnd()}\n");
        _current = certificate;
    }

    private static bool IsValid(X509Certificate2 certificate, DateTimeOffset now) =>
        certificate.NotBefore.ToUniversalTime() <= now && now < certificate.NotAfter.ToUniversalTime();

    private X509Certificate2? Read()
    {
        try
        {
            return File.Exists(Path) ? PemFiles.LoadCertificate(Path, Path) : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
