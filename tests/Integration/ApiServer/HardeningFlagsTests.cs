using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

[Trait("Part", "long")]
public sealed class HardeningFlagsTests
{
    private const string Events = "/api/v1/namespaces/default/events";

    [Fact]
    public async Task Events_expire_and_old_versions_of_TLS_are_refused_as_the_flags_say()
    {
        await using var etcd = await EtcdProcess.StartAsync();
        await using var server = await RunningApiServer.StartAsync(etcd.Address,
            o => o with { EventTtl = TimeSpan.FromSeconds(1), TlsMinVersion = "VersionTLS13" });
        var body = JsonNode.Parse("""{"metadata":{"name":"e"},"involvedObject":{"kind":"Pod","namespace":"default","name":"p"}}""");
        await server.CreateConfigMapAsync("stays");
        Assert.Equal(201, (await server.SendAsync(HttpMethod.Post, Events, body)).Code);

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while ((await server.GetAsync($"{Events}/e")).Code != 404) await Task.Delay(100, patience.Token);
        Assert.Equal(200, (await server.GetAsync("/api/v1/namespaces/default/configmaps/stays")).Code);

        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Port);
        await using var stream = new SslStream(client.GetStream());
        var hasCertificate = false;
        var failure = await Record.ExceptionAsync(() => stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "127.0.0.1",
            CipherSuitesPolicy = OperatingSystem.IsLinux() ? new([TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256]) : null,
            RemoteCertificateValidationCallback = (_, certificate, _, _) => hasCertificate = certificate is not null,
        }));
        Assert.True(failure is AuthenticationException or IOException && !hasCertificate, $"TLS 1.2 was not refused: {failure}");
    }
}
