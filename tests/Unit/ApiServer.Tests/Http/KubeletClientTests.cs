using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer;
using MiniKube.ControlPlane.ApiServer.Http.Kubelets;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class KubeletClientTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-client-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("10.0.0.1 dev lo", 10250)]
    [InlineData("a/b?c", 10250)]
    [InlineData("10.0.0.1", 70000)]
    public async Task An_invalid_address_is_named(string address, int port)
    {
        InMemoryObjects objects = new InMemoryObjects().With("", "nodes", $$"""
            {"metadata":{"name":"n1"},
             "status":{"addresses":[{"type":"InternalIP","address":"{{address}}"}],
                       "daemonEndpoints":{"kubeletEndpoint":{"Port":{{port}} } } } }
            """);
        var error = await Assert.ThrowsAsync<StatusException>(
            async () => await KubeletClient.AddressAsync(Requests.Context(objects, "", "nodes"), "n1", default));
        Assert.EndsWith("reports an invalid address or port", error.Message, StringComparison.Ordinal);
    }

    /// <summary>A session keeps its target for hours. The pod may have a megabyte, and each session can have another version.</summary>
    [Fact]
    public void A_target_has_only_names() =>
        Assert.All(typeof(PodTarget).GetProperties(), p => Assert.Equal(typeof(string), p.PropertyType));

    /// <summary>A node may report any address as its own, also one where this server's client certificate opens doors.</summary>
    [Fact]
    public async Task What_answers_for_a_node_must_hold_the_nodes_certificate()
    {
        using CertificateAuthority authority = CertificateAuthority.Create("test-ca");
        authority.Save(Path.Combine(_folder, "ca.crt"), Path.Combine(_folder, "ca.key"));
        using X509Certificate2 certificate =
            authority.Issue(new CertificateSpec { CommonName = "system:node:n1", DnsNames = ["n1"], Usage = CertificateUsage.Server })
                .ToX509();
        await using LoopbackServer kubelet = await LoopbackServer.StartAsync(http => http.Response.WriteAsync("ok"), certificate);
        using var client = new KubeletClient(new ApiServerOptions { KubeletCertificateAuthority = Path.Combine(_folder, "ca.crt") },
            TimeProvider.System, _ => true);

        Assert.Equal("ok", await AskAsync("n1"));
        await Assert.ThrowsAsync<StatusException>(() => AskAsync("n2"));

        async Task<string> AskAsync(string node)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, kubelet.Address);
            using HttpResponseMessage answer = await client.SendAsync(node, request, default);
            return await answer.Content.ReadAsStringAsync();
        }
    }
}
