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
        Path = System.IO.Path.GetFullPath(path);
        _current = Read();
    }

    public string Path { get; }

    /// <summary>Null if no certificate has been issued yet, or the file cannot be used.</summary>
    public X509Certificate2? Current => _current;

    public bool IsValidAt(DateTimeOffset now) => _current is { } current && IsValid(current, now);

    /// <summary>Imports a valid certificate, but only once, so that its renewal survives a restart even if the clock
    /// is wrong. It is imported again if the renewed one has expired, so that a node can still connect after a long downtime.</summary>
    public void Offer(string certificatePem, string keyPem, DateTimeOffset now)
    {
        using var offered = X509Certificate2.CreateFromPem(certificatePem);
        var lastTaken = Path + ".taken";
        var isNew = !File.Exists(lastTaken) || File.ReadAllText(lastTaken) != offered.Thumbprint;
        if (_current is null || (IsValid(offered, now) && (isNew || _current.NotAfter.ToUniversalTime() <= now)))
        {
            Save(certificatePem, keyPem);
            PemFiles.WritePrivate(lastTaken, offered.Thumbprint);
        }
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
