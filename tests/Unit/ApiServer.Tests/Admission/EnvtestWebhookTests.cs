using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>envtest gives a webhook its own certificate as the bundle, and a URL with an empty segment.</summary>
public sealed class EnvtestWebhookTests
{
    private static readonly CertificateSpec Valid =
        new() { CommonName = "localhost", IpAddresses = [IPAddress.Loopback], Usage = CertificateUsage.Server };

    [Theory]
    [InlineData("//validate", "/validate")]
    [InlineData("/a//b%20c/", "/a/b%20c")]
    [InlineData("", "/")]
    public async Task Empty_segments_of_the_path_are_dropped(string path, string called) =>
        Assert.Equal(called, await CallAsync(Valid, path));

    [Fact]
    public async Task A_certificate_in_the_bundle_is_trusted_only_for_itself_and_while_it_is_valid()
    {
        await RefusedAsync("unknown authority", Valid, trustsSibling: true);
        await RefusedAsync("has expired", Valid with { Validity = TimeSpan.FromMinutes(-1) });
        await RefusedAsync("not 127.0.0.1", Valid with { IpAddresses = [IPAddress.IPv6Loopback] });
    }

    private static async Task RefusedAsync(string reason, CertificateSpec spec, bool trustsSibling = false) => Assert.Contains(reason,
        (await Assert.ThrowsAsync<WebhookException>(() => CallAsync(spec, "/", trustsSibling))).Message, StringComparison.Ordinal);

    /// <returns>The path that the webhook got.</returns>
    private static async Task<string> CallAsync(CertificateSpec spec, string path, bool trustsSibling = false)
    {
        using var authority = CertificateAuthority.Create("envtest-environment");
        var issued = authority.Issue(spec);
        using var certificate = issued.ToX509();
        await using var server = await LoopbackServer.StartAsync(http => http.Response.WriteAsync(http.Request.Path), certificate);
        var config = new AdmissionClientConfig
        {
            Url = $"https://127.0.0.1:{server.Address.Port}{path}",
            CaBundle = Encoding.UTF8.GetBytes((trustsSibling ? authority.Issue(spec) : issued).CertificatePem),
        };
        return Encoding.UTF8.GetString(
            await FakeWebhook.Clients(new InMemoryObjects()).For(config).PostAsync("{}"u8.ToArray(), TimeSpan.FromMinutes(1), default));
    }
}
