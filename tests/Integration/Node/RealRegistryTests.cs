using System.Net;
using Microsoft.AspNetCore.Http;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Runtime;
using Runtime.V1;

namespace MiniKube.Integration.Tests.Node;

/// <summary>Pulls from Docker's registry what containerd has pushed there.</summary>
public sealed class RealRegistryTests(PullingNode node) : IClassFixture<PullingNode>, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _address = $"127.0.0.1:{Ports.Take()}";

    private string Name => _address + "/team/busybox:1";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_private_authority_and_a_password_are_required_and_used()
    {
        using var authority = CertificateAuthority.Create("registry");
        authority.Save(_folder["ca.crt"], _folder["ca.key"]);
        authority.Issue(new() { CommonName = "registry", IpAddresses = [IPAddress.Loopback], Usage = CertificateUsage.Server })
            .Save(_folder["tls.crt"], _folder["tls.key"]);
        await File.WriteAllTextAsync(_folder["users"], "me:" + BCrypt.Net.BCrypt.HashPassword("right", 4));
        await using var registry = await StartAsync($$$"""
              tls: {certificate: {{{_folder["tls.crt"]}}}, key: {{{_folder["tls.key"]}}}}
            auth: {htpasswd: {realm: test, path: {{{_folder["users"]}}} }}
            """);
        var host = $"[host.'https://{_address}']";
        await PushAsync("--skip-verify", "--user=me:right", "--hosts-dir=" + node.Configure(_address, host));
        var login = new AuthConfig { Username = "me", Password = "right" };

        await FailsAsync(Name, login, "the TLS handshake failed");
        node.Configure(_address, $"server = 'https://{_address}'\nca = '{_folder["ca.crt"]}'\n[host]");
        await FailsAsync(Name, new() { Username = "me", Password = "wrong" }, "pull secret was rejected");
        await FailsAsync(Name + "0", login, "code = NotFound");
        Assert.False(await node.IsPublicAsync(Name, await node.PullAsync(Name, login)));
    }

    [Fact]
    public async Task A_password_or_an_identity_token_is_exchanged_for_a_token()
    {
        await using var issuer = await ScriptedRegistry.StartAsync();
        issuer.Routes["/token"] = http => http.Response.WriteAsync("""{"token": "t"}""");
        await using var registry = await StartAsync($"auth: {{silly: {{realm: 'http://{issuer.Address}/token', service: test}} }}");
        await PushAsync("--plain-http");
        node.Configure(_address, "");
        await node.PullAsync(Name); // with an anonymous token, as from Docker Hub
        issuer.Routes["/token"] = async http =>
        {
            var isKnown = http.Request.HasFormContentType
                ? (await http.Request.ReadFormAsync())["refresh_token"] == "identity"
                : http.Request.Headers.Authorization == "Basic " + Convert.ToBase64String("me:right"u8)
                    && http.Request.Query["service"] == "test" && http.Request.Query["scope"] == "repository:team/busybox:pull";
            http.Response.StatusCode = isKnown ? 200 : 401;
            await http.Response.WriteAsync("""{"access_token": "t"}""");
        };

        await node.PullAsync(Name, new() { Username = "me", Password = "right" });
        await node.PullAsync(Name, new() { IdentityToken = "identity" });
        await FailsAsync(Name, null, "no pull secret for " + _address);
    }

    private async Task FailsAsync(string name, AuthConfig? login, string reason) => Assert.Contains(
        reason, (await Assert.ThrowsAsync<RuntimeException>(() => node.PullAsync(name, login))).Message, StringComparison.Ordinal);

    private Task<string> PushAsync(params string[] options) =>
        node.CtrAsync(["images", "push", .. options, Name, "docker.io/library/busybox:1.35"]);

    /// <param name="moreConfig">Follows the section <c>http</c>.</param>
    private async Task<ChildProcess> StartAsync(string moreConfig)
    {
        await File.WriteAllTextAsync(_folder["config.yml"],
            $"version: 0.1\nstorage:\n  inmemory: {{}}\nhttp:\n  addr: {_address}\n{moreConfig}");
        var registry = ChildProcess.Start("docker-registry", ["serve", _folder["config.yml"]]);
        await registry.WaitUntilAsync(() => Task.FromResult(registry.Output.Contains("listening on", StringComparison.Ordinal)));
        return registry;
    }
}
