using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>The certificates of backends and of clients.</summary>
public sealed class VerifiedTlsTests(Backends backends) : GatewayWorld(backends)
{
    private const string Trusted = "caCertificateRefs: [{group: '', kind: ConfigMap, name: ours}]";
    private const string Https = "{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [name: tls]}}";

    [Theory]
    [InlineData("tls", $"hostname: pod.test, {Trusted}", "tls /")]
    [InlineData("tls", $"hostname: other.test, subjectAltNames: [{{type: Hostname, hostname: pod.test}}], {Trusted}", "tls /")]
    [InlineData("tls", $"hostname: other.test, {Trusted}", "502")]
    [InlineData("tls", $"hostname: pod.test, subjectAltNames: [{{type: Hostname, hostname: other.test}}], {Trusted}", "502")]
    [InlineData("tls", "hostname: pod.test, caCertificateRefs: [{group: '', kind: ConfigMap, name: theirs}]", "502")]
    [InlineData("tls", "hostname: pod.test, wellKnownCACertificates: System", "502")]
    [InlineData("tls", "hostname: pod.test, caCertificateRefs: [{group: '', kind: ConfigMap, name: missing}]", "500")]
    [InlineData("a", $"hostname: pod.test, {Trusted}", "502")]
    public async Task A_backend_with_a_policy_gets_requests_only_if_it_proves_its_name(string service, string validation, string answer)
    {
        using var other = Certificates.Create("other");
        await StartWithAsync(service, GatewayWith(Http), Authority("theirs", other), Policy(service, validation));
        Assert.Equal(answer, await AskAsync("http://shop.test/"));
    }

    [Fact]
    public async Task A_policy_applies_to_its_own_port_and_namespace_while_it_exists()
    {
        var foreign = Policy("a", Trusted).Replace("namespace: default", "namespace: team", StringComparison.Ordinal);
        await StartWithAsync("a", GatewayWith(Http), foreign, Policy("a, sectionName: admin", $"hostname: pod.test, {Trusted}"));
        Assert.Equal("a /", await AskAsync("http://shop.test/"));

        await Api.ApplyAsync(Policy("a, sectionName: web", $"hostname: pod.test, {Trusted}"));
        await EventuallyAsync("502", () => AskAsync("http://shop.test/"));
        await Api.DeleteAsync("BackendTLSPolicy", "default", "tls");
        await EventuallyAsync("a /", () => AskAsync("http://shop.test/"));
    }

    [Fact]
    public async Task A_Gateway_shows_its_client_certificate_to_the_backend()
    {
        await StartWithAsync("tls", GatewayWith(Http) + "\n  tls: {backend: {clientCertificateRef: {name: client}}}",
            Secret("client", "gateway"), Policy("tls", $"hostname: pod.test, {Trusted}"));
        using var response = await SendAsync("http://shop.test/");
        Assert.Equal("CN=gateway", HeaderOf(response, "seen-client"));
    }

    [Fact]
    public async Task A_listener_that_validates_clients_serves_only_those_of_its_authority()
    {
        await StartWithAsync("a", Secret("tls", "shop"),
            GatewayWith(Https) + $"\n  tls: {{frontend: {{default: {{validation: {{{Trusted}}}}}}}}}");
        using X509Certificate2 known = Certificates.Create("ann", Certificates.Authority), stranger = Certificates.Create("ann");

        Assert.Equal("a /", await GetAsync(known));
        await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(stranger));
        await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(null));

        async Task<string> GetAsync(X509Certificate2? certificate)
        {
            var handler = NewHandler();
            if (certificate is not null)
                handler.SslOptions.ClientCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true);
            using var client = new HttpClient(handler);
            return await client.GetStringAsync("https://shop.test/");
        }
    }

    private static string Policy(string target, string validation) =>
        Object("BackendTLSPolicy", "tls", $"targetRefs: [{{group: '', kind: Service, name: {target}}}]\nvalidation: {{{validation}}}");

    private async Task StartWithAsync(string service, params string[] manifests)
    {
        await DefineGatewayApiAsync();
        var route = Route("web", $"- backendRefs: [{{name: {service}, port: 80}}]");
        await StartAsync([Authority("ours", Certificates.Authority), route, .. manifests]);
    }
}
