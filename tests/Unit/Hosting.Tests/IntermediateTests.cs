using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

/// <summary>Certificates that a root has not signed directly.</summary>
public sealed class IntermediateTests
{
    private readonly X509Certificate2 _root = Issue("CN=root", null, isAuthority: true);

    [Fact]
    public async Task A_server_sends_all_certificates_of_its_file()
    {
        var intermediate = Issue("CN=intermediate", _root, isAuthority: true);
        var leaf = Issue("CN=server", intermediate, isAuthority: false);
        using var key = leaf.GetECDsaPrivateKey()!;
        using var served = PemFiles.ParseCertificate($"{leaf.ExportCertificatePem()}\n{intermediate.ExportCertificatePem()}",
            key.ExportPkcs8PrivateKeyPem());
        await using var port = await StartAsync(new HealthServerOptions { Port = 0, Certificate = () => served });
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = ClientTls.Options(() => [_root], null) });

        Assert.Equal("ok", await http.GetStringAsync(new Uri(port.Address, "/livez")));
    }

    private static Task<HealthServer> StartAsync(HealthServerOptions options) =>
        HealthServer.StartAsync(options, new HealthChecks(), new MetricRegistry(), NullLoggerFactory.Instance, default);

    /// <param name="issuer">Null for a self-signed certificate.</param>
    private static X509Certificate2 Issue(string subject, X509Certificate2? issuer, bool isAuthority, X509Extension? extension = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issuerKey = issuer?.GetECDsaPrivateKey();
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        if (extension is not null) request.CertificateExtensions.Add(extension);
        using var issued = request.Create(issuer?.SubjectName ?? request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(issuerKey ?? key), DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1),
            Guid.NewGuid().ToByteArray());
        return issued.CopyWithPrivateKey(key);
    }
}
