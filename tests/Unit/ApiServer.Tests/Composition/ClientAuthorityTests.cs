using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Composition;

/// <summary>Browsers and Java choose a client certificate by the authorities that the handshake names.</summary>
public sealed class ClientAuthorityTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-test-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task The_handshake_names_the_authorities_of_users_and_of_front_proxies() =>
        Assert.Equal(["CN=users", "CN=proxies"], await NamedAsync(Bundle("users"), Bundle("proxies")));

    [Fact]
    public async Task Without_authorities_it_names_none() => Assert.Empty(await NamedAsync("", ""));

    [Fact]
    public async Task A_bundle_whose_names_do_not_fit_into_a_handshake_is_not_named() =>
        Assert.Empty(await NamedAsync(Bundle([.. Enumerable.Range(0, 70).Select(i => $"{i}{new string('a', 1000)}")]), ""));

    private string Bundle(params string[] names)
    {
        using var key = ECDsa.Create();
        string path = Path.Combine(_folder.FullName, Path.GetRandomFileName());
        foreach (string name in names)
        {
            using var authority = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256)
                .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
            File.AppendAllText(path, authority.ExportCertificatePem() + "\n");
        }
        return path;
    }

    private static async Task<string[]> NamedAsync(string users, string proxies)
    {
        var options = new ApiServerOptions
        {
            BindAddress = "127.0.0.1",
            SecurePort = 0,
            Authentication = new() { ClientCaFile = users, RequestHeader = new() { ClientCaFile = proxies } },
        };
        var pipeline = new ApiPipeline([], null!, null, NullLogger.Instance);
        await using var server = await WebServer.StartAsync(options, pipeline, TimeProvider.System, NullLoggerFactory.Instance, default);
        using var connection = new TcpClient();
        await connection.ConnectAsync(IPAddress.Loopback, new Uri(server.Urls.Single()).Port);
        await using var tls = new SslStream(connection.GetStream());
        string[] named = [];
        SslClientAuthenticationOptions handshake = ClientTls.Unverified();
        handshake.TargetHost = "localhost";
        handshake.LocalCertificateSelectionCallback = (_, _, _, _, issuers) =>
        {
            named = issuers;
            return null;
        };
        await tls.AuthenticateAsClientAsync(handshake);
        return named;
    }
}
