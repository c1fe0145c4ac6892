using System.Net;
using System.Net.Security;
using System.Net.Sockets;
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

    [Theory]
    [InlineData(1, true, HttpStatusCode.OK)]
    [InlineData(4, true, HttpStatusCode.OK)]
    [InlineData(5, true, HttpStatusCode.Unauthorized)]
    [InlineData(1, false, HttpStatusCode.Unauthorized)]
    public async Task A_client_may_send_a_few_authorities(int count, bool areAuthorities, HttpStatusCode expected)
    {
        List<X509Certificate2> chain = [_root];
        for (var i = 0; i < count; i++) chain.Add(Issue($"CN=intermediate {i}", chain[^1], areAuthorities));

        Assert.Equal(expected, await StatusAsync(_root, Issue("CN=client", chain[^1], isAuthority: false), [.. chain.Skip(1)]));
    }

    [Fact]
    public async Task The_authorities_that_a_client_sends_are_not_trusted()
    {
        var forgedRoot = Issue("CN=root", null, isAuthority: true);
        var forged = Issue("CN=intermediate", forgedRoot, isAuthority: true);

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(_root, Issue("CN=client", forged, false), [forged, forgedRoot]));
    }

    [Fact]
    public async Task The_authority_of_clients_need_not_be_a_root()
    {
        X509Certificate2 ours = Issue("CN=ours", _root, isAuthority: true), other = Issue("CN=other", _root, isAuthority: true);
        var serversOnly = new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], false);

        Assert.Equal(HttpStatusCode.OK, await StatusAsync(ours, Issue("CN=client", ours, false), []));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(ours, Issue("CN=client", ours, false, serversOnly), []));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(ours, Issue("CN=client", other, false), [other, _root]));
    }

    [Fact]
    public async Task A_server_does_not_request_the_issuer_that_a_client_names()
    {
        using var target = new TcpListener(IPAddress.Loopback, 0);
        target.Start();
        var url = new X509AuthorityInformationAccessExtension(null, [$"http://{target.LocalEndpoint}/"]);
        var intermediate = Issue("CN=intermediate", Issue("CN=missing", _root, isAuthority: true), isAuthority: true, url);

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(_root, Issue("CN=client", intermediate, false, url), [intermediate]));
        Assert.False(target.Pending());
    }

    private static async Task<HttpStatusCode> StatusAsync(X509Certificate2 trusted, X509Certificate2 client,
        X509Certificate2Collection sent)
    {
        await using var port = await StartAsync(new HealthServerOptions { Port = 0, ClientTrust = () => [trusted] });
        var tls = ClientTls.Unverified();
        tls.ClientCertificateContext = SslStreamCertificateContext.Create(client, sent, offline: true);
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = tls });
        using var response = await http.GetAsync(new Uri(port.Address, "/metrics"));
        return response.StatusCode;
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
