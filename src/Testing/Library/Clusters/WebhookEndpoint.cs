using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Testing;

/// <summary>Where a <see cref="TestCluster"/> calls webhooks. The test starts an HTTPS server there, with this certificate.</summary>
public sealed class WebhookEndpoint
{
    internal WebhookEndpoint(int port, string folder, X509Certificate2 certificate) =>
        (Port, CertificateFolder, Certificate) = (port, folder, certificate);

    /// <summary>The port on 127.0.0.1.</summary>
    public int Port { get; }

    /// <summary><c>https://127.0.0.1:PORT</c>.</summary>
    public string Url => FormattableString.Invariant($"https://127.0.0.1:{Port}");

    /// <summary>The certificate with its private key, as Kestrel needs it. It is disposed with the cluster.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>A folder with <c>tls.crt</c> and <c>tls.key</c>, as controller-runtime needs it. It is deleted with the cluster.</summary>
    public string CertificateFolder { get; }

    /// <summary>The file with the certificate, in PEM.</summary>
    public string CertificatePath => Path.Combine(CertificateFolder, "tls.crt");

    /// <summary>The file with the private key, in PEM.</summary>
    public string KeyPath => Path.Combine(CertificateFolder, "tls.key");
}
