using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Testing.Connecting;

/// <summary>Reads certificates in PEM.</summary>
internal static class Certificates
{
    public static X509Certificate2 Parse(string pem) => X509Certificate2.CreateFromPem(pem);

    /// <summary>A certificate that can be used for TLS. Windows cannot use a key that is only in memory, so there the key is imported
    /// into a store, from which disposing the certificate deletes it.</summary>
    public static X509Certificate2 WithKey(string pem, string keyPem)
    {
        var certificate = X509Certificate2.CreateFromPem(pem, keyPem);
        if (!OperatingSystem.IsWindows()) return certificate;
        using (certificate) return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
    }
}
