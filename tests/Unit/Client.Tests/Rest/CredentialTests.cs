using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.Rest;

public sealed class CredentialTests
{
    private readonly FakeTimeProvider _time = new();
    private int _fetched;

    [Fact]
    public async Task A_credential_is_kept_until_it_expires()
    {
        await using var api = await FakeApi.StartAsync();
        await using var client = KubeClient.FromConfig(new ClientConfig
        {
            Server = new Uri($"http://127.0.0.1:{api.Port}"),
            Credentials = Source(n => new() { Token = $"t{n}", Expires = _time.GetUtcNow().AddMinutes(1) }),
        });

        await Task.WhenAll(GetAsync(client), GetAsync(client));
        _time.Advance(TimeSpan.FromMinutes(2));
        await GetAsync(client);

        Assert.Equal(["Bearer t1", "Bearer t1", "Bearer t2"], api.Requests.Select(r => r.Headers["Authorization"]));
    }

    [Fact]
    public async Task A_refused_certificate_is_replaced_on_a_new_connection()
    {
        using var server = Issue("server", issuer: null);
        await using var api = await SecureAsync(server);
        api.Handler = (http, body) => FakeApi.JsonAsync(http, body, http.Connection.ClientCertificate?.Subject == "CN=user2" ? 200 : 401);
        await using var client = KubeClient.FromConfig(Trusting(api, server) with
        {
            Credentials = Source(n =>
            {
                using var user = Issue($"user{n}", issuer: null);
                var key = user.GetECDsaPrivateKey()!.ExportECPrivateKeyPem();
                return new() { Certificate = new(null, user.ExportCertificatePem()), Key = new(null, key) };
            }),
        });

        var answer = await client.Raw.SendAsync(HttpMethod.Post, "/", "[1]"u8.ToArray(), "application/json", null, default);

        Assert.Equal(HttpStatusCode.OK, answer.Status);
        Assert.Equal(["[1]", "[1]"], api.Requests.Select(r => r.Body));
    }

    [Fact]
    public async Task An_intermediate_authority_is_trusted_but_not_another_with_its_name()
    {
        using var root = Issue("root", issuer: null);
        using var intermediate = Issue("intermediate", root);
        using var impostor = Issue("intermediate", root);
        using var server = Issue("server", intermediate);
        await using var api = await SecureAsync(server);
        await using var trusting = KubeClient.FromConfig(Trusting(api, intermediate));
        await using var misled = KubeClient.FromConfig(Trusting(api, impostor));

        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync(trusting)).Status);
        await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(misled));
    }

    [Fact]
    public async Task The_name_of_the_server_is_sent_in_the_handshake()
    {
        using var server = Issue("server", issuer: null);
        await using var api = await FakeApi.StartAsync(listen =>
            listen.UseHttps(https => https.ServerCertificateSelector = (_, name) => name == "kubernetes" ? server : null));
        await using var client = KubeClient.FromConfig(Trusting(api, server) with { TlsServerName = "kubernetes" });

        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync(client)).Status);
        Assert.Equal($"127.0.0.1:{api.Port}", Assert.Single(api.Requests).Headers["Host"]);
    }

    [Fact]
    public async Task A_proxy_gets_the_password_in_its_address()
    {
        await using var proxy = await FakeApi.StartAsync();
        proxy.Handler = (http, _) =>
        {
            http.Response.Headers.ProxyAuthenticate = "Basic";
            http.Response.StatusCode = http.Request.Headers.ProxyAuthorization == "Basic YW5uOnBAc3M=" ? 200 : 407;
            return http.Response.WriteAsync("{}");
        };
        await using var client = KubeClient.FromConfig(
            new ClientConfig { Server = new Uri("http://127.0.0.1:1"), ProxyUrl = $"http://ann:p%40ss@127.0.0.1:{proxy.Port}" });

        Assert.Equal(HttpStatusCode.OK, (await GetAsync(client)).Status);
    }

    [Fact]
    public async Task The_password_of_a_proxy_is_not_in_an_error()
    {
        await using var proxy = await FakeApi.StartAsync();
        proxy.Handler = (http, _) =>
        {
            http.Response.StatusCode = 407;
            return Task.CompletedTask;
        };
        await using var client = KubeClient.FromConfig(
            new ClientConfig { Server = new Uri("https://127.0.0.1:1"), ProxyUrl = $"http://ann:secret@127.0.0.1:{proxy.Port}" });

        var error = await Assert.ThrowsAnyAsync<Exception>(() => GetAsync(client));

        Assert.Contains($"http://127.0.0.1:{proxy.Port}", $"{error}", StringComparison.Ordinal);
        Assert.DoesNotContain("secret", $"{error}", StringComparison.Ordinal);
    }

    private CredentialSource Source(Func<int, ClientCredential> credential) =>
        new(_ => Task.FromResult(credential(Interlocked.Increment(ref _fetched))), _time);

    private static Task<RawResponse> GetAsync(KubeClient client) => client.Raw.SendAsync(HttpMethod.Get, "/", default, null, null, default);

    private static ClientConfig Trusting(FakeApi api, X509Certificate2 authority) =>
        new() { Server = new Uri($"https://127.0.0.1:{api.Port}"), CertificateAuthority = new(null, authority.ExportCertificatePem()) };

    private static Task<FakeApi> SecureAsync(X509Certificate2 server) => FakeApi.StartAsync(listen => listen.UseHttps(https =>
    {
        https.ServerCertificate = server;
        https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
        https.AllowAnyClientCertificate();
    }));

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("kubernetes");
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        if (issuer is null) return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1));
        using var signed = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, RandomNumberGenerator.GetBytes(8));
        return signed.CopyWithPrivateKey(key);
    }
}
