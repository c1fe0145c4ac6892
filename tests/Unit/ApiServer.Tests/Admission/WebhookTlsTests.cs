using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Portability;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>Each mistake in the TLS setup of a server has its own message.</summary>
public sealed class WebhookTlsTests : IDisposable
{
    private static readonly CertificateSpec Valid =
        new() { CommonName = "hook", IpAddresses = [IPAddress.Loopback], Usage = CertificateUsage.Server };

    private readonly CertificateAuthority _authority = CertificateAuthority.Create("webhooks");

    private string Bundle => _authority.Certificate.ExportCertificatePem();

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData("other authority", "x509: certificate signed by unknown authority$")]
    [InlineData("no bundle", @"x509: certificate signed by unknown authority \(no CA bundle is set")]
    [InlineData("private key", "unable to load root certificates")]
    [InlineData("other address", "x509: certificate is valid for 10.0.0.1, not 127.0.0.1$")]
    [InlineData("no address", "x509: cannot validate certificate for 127.0.0.1 because it doesn't contain any IP SANs$")]
    [InlineData("expired", @"x509: certificate has expired or is not yet valid: current time \S+Z is after \S+Z$")]
    [InlineData("client", "x509: certificate specifies an incompatible key usage$")]
    public async Task A_certificate_that_is_refused(string mistake, string pattern)
    {
        using var other = CertificateAuthority.Create("other");
        var issued = _authority.Issue(mistake switch
        {
            "other address" => Valid with { IpAddresses = [IPAddress.Parse("10.0.0.1")] },
            "no address" => Valid with { IpAddresses = [] },
            "expired" => Valid with { Validity = TimeSpan.FromMinutes(-1) },
            "client" => Valid with { Usage = CertificateUsage.Client },
            _ => Valid,
        });
        string bundle = mistake switch
        {
            "other authority" => other.Certificate.ExportCertificatePem(),
            "no bundle" => "",
            "private key" => issued.PrivateKeyPem,
            _ => Bundle,
        };
        Assert.Matches("tls: failed to verify certificate: " + pattern, await FailureAsync(port => CallAsync(port, bundle), Tls(issued)));
    }

    [Theory]
    [InlineData("HTTP/1.1 400 Bad Request\r\n\r\n", "http: server gave HTTP response to HTTPS client")]
    [InlineData("<!DOCTYPE HTML>", "tls: first record does not look like a TLS handshake")]
    public async Task A_port_without_TLS(string response, string reason) => Assert.EndsWith(reason,
        await FailureAsync(port => CallAsync(port, Bundle), s => s.WriteAsync(Encoding.UTF8.GetBytes(response)).AsTask()),
        StringComparison.Ordinal);

    [Fact]
    public async Task The_names_of_an_aggregated_server_are_shortened()
    {
        var issued = _authority.Issue(Valid with { DnsNames = [.. Enumerable.Range(0, 200).Select(i => $"n{i}.example.com")] });
        var spec = new APIServiceSpec
        {
            Service = new() { Name = "api", Namespace = "default", Port = 443 },
            CaBundle = Encoding.UTF8.GetBytes(Bundle),
        };
        string message = await FailureAsync(async port =>
        {
            var server = new ServerConnection(spec, null, _ => true) { Endpoints = [new DnsEndPoint("127.0.0.1", port)] };
            using var request = new HttpRequestMessage(HttpMethod.Get, server.Url);
            var failure = await Assert.ThrowsAsync<HttpRequestException>(() => server.Invoker.SendAsync(request, default));
            return ConnectionFailure.CauseOf(failure);
        }, Tls(issued));
        Assert.Matches(@"x509: certificate is valid for n0.example.com, .{400,512}\.\.\., not api.default.svc$", message);
    }

    private static async Task<Exception> CallAsync(int port, string bundle)
    {
        var config = new AdmissionClientConfig { Url = $"https://127.0.0.1:{port}/", CaBundle = Encoding.UTF8.GetBytes(bundle) };
        return await Assert.ThrowsAsync<WebhookException>(() =>
            FakeWebhook.Clients(new InMemoryObjects()).For(config).PostAsync("{}"u8.ToArray(), TimeSpan.FromSeconds(30), default));
    }

    private static Func<Stream, Task> Tls(IssuedCertificate issued) => async stream =>
    {
        using var certificate = issued.ToX509();
        await using var tls = new SslStream(stream, leaveInnerStreamOpen: true);
        await tls.AuthenticateAsServerAsync(certificate);
    };

    /// <summary>Serves one connection, and keeps it open until the call has failed.</summary>
    private static async Task<string> FailureAsync(Func<int, Task<Exception>> call, Func<Stream, Task> serve)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<Exception> failure = call(((IPEndPoint)listener.LocalEndpoint).Port);
        using TcpClient connection = await listener.AcceptTcpClientAsync().WaitAsync(TimeSpan.FromSeconds(30));
        await serve(connection.GetStream()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (await failure).Message;
    }
}
