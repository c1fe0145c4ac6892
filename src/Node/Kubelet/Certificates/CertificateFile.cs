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

    /// <summary>Takes over a certificate from elsewhere, unless the file has a newer one that is valid now. So both a renewed certificate
    /// and a replaced kubeconfig survive a restart, and a node that was off for too long to renew can still connect.</summary>
    public void Offer(string certificatePem, string keyPem, DateTimeOffset now)
    {
        using var offered = X509Certificate2.CreateFromPem(certificatePem);
        if (_current is null || offered.NotBefore > _current.NotBefore
            || (_current.NotAfter.ToUniversalTime() <= now && offered.NotAfter > _current.NotAfter)
            || (!IsValid(_current) && IsValid(offered))) // the clock was set back
            Save(certificatePem, keyPem);

        bool IsValid(X509Certificate2 c) => c.NotBefore.ToUniversalTime() <= now && now < c.NotAfter.ToUniversalTime();
    }

    /// <exception cref="CryptographicException">The key does not belong to the certificate.</exception>
    public void Save(string certificatePem, string keyPem)
    {
        var certificate = PemFiles.ParseCertificate(certificatePem, keyPem);
        PemFiles.WritePrivate(Path, $"{certificatePem.TrimEnd()}\n{keyPem.TrimEnd()}\n");
        _current = certificate;
    }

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
