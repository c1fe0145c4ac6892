using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Runtime;
using static MiniKube.Integration.Tests.Node.ScriptedRegistry;

namespace MiniKube.Integration.Tests.Node;

/// <summary>A registry that directs the node to an internal server.</summary>
public sealed class RegistryRealmTests(PullingNode node) : IClassFixture<PullingNode>, IAsyncLifetime
{
    private const string Manifest = "/v2/app/manifests/1";
    private ScriptedRegistry _registry = null!, _internal = null!;

    public async ValueTask InitializeAsync() => (_registry, _internal) = (await StartAsync(), await StartAsync());

    public async ValueTask DisposeAsync()
    {
        await _registry.DisposeAsync();
        await _internal.DisposeAsync();
    }

    [Fact]
    public async Task An_error_does_not_quote_a_body_that_is_not_JSON()
    {
        node.Configure(_registry.Address, "");
        _registry.Routes[Manifest] = Referring(401, $"http://{_internal.Address}/config");
        _internal.Routes["/config"] = Sending("name: x\npassword: secret"u8.ToArray());
        Assert.EndsWith("a manifest, configuration or token is not valid JSON", await ErrorAsync(_registry.Address));
    }

    [Fact]
    public async Task An_error_does_not_quote_a_response_that_is_not_HTTP()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        node.Configure(_registry.Address, "");
        _registry.Routes[Manifest] = Referring(401, $"http://{server.LocalEndpoint}/");
        var error = ErrorAsync(_registry.Address);
        using var connection = await server.AcceptSocketAsync().WaitAsync(TimeSpan.FromMinutes(1));
        await connection.SendAsync("220 secret.example ready\r\n"u8.ToArray());
        Assert.EndsWith("the response is not valid HTTP", await error);
    }

    [Theory]
    [InlineData(401, "127.0.0.1")]
    [InlineData(401, "localhost")]
    [InlineData(302, "127.0.0.1")]
    [InlineData(302, "[::ffff:127.0.0.1]")]
    [InlineData(302, "0.0.0.0")]
    public async Task A_remote_registry_cannot_refer_to_the_loopback_address(int status, string host)
    {
        // Linux connects 0.0.0.0 to this machine, although it is not a loopback address.
        node.Configure("remote.example", $"server = \"http://0.0.0.0:{_registry.Address.Split(':')[1]}\"");
        _registry.Routes[Manifest] = Referring(status, $"http://{host}:{_internal.Address.Split(':')[1]}/token");
        Assert.Contains("must not refer to a loopback or link-local address", await ErrorAsync("remote.example"));
    }

    [Theory]
    [InlineData(401)]
    [InlineData(302)]
    public async Task A_local_registry_that_is_not_configured_cannot_refer_to_another_loopback_port(int status)
    {
        node.Configure("_default", "");
        // The other tests configure 127.0.0.1, and their ports can be reused.
        var registry = $"localhost:{_registry.Address.Split(':')[1]}";
        _registry.Routes[Manifest] = Referring(status, $"http://{_internal.Address}/token");
        Assert.Contains("must not refer to a loopback or link-local address", await ErrorAsync(registry));
    }

    [Fact]
    public async Task A_local_registry_cannot_refer_to_a_link_local_address()
    {
        node.Configure(_registry.Address, "");
        _registry.Routes[Manifest] = Referring(401, "http://[fe80::1]/token");
        Assert.Contains("must not refer to a loopback or link-local address", await ErrorAsync(_registry.Address));
    }

    private static RequestDelegate Referring(int status, string url) => http =>
    {
        var response = http.Response;
        (response.StatusCode, response.Headers.Location, response.Headers.WWWAuthenticate) = (status, url, $"Bearer realm=\"{url}\"");
        return Task.CompletedTask;
    };

    private async Task<string> ErrorAsync(string registry) =>
        (await Assert.ThrowsAsync<RuntimeException>(() => node.PullAsync(registry + "/app:1"))).Message;
}
