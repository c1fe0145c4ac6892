using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Hosting;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;

namespace MiniKube.Cluster.Tests.Joining;

public sealed class ClusterDiscoveryTests(MachineFolderFixture machine) : IClassFixture<MachineFolderFixture>
{
    [Theory]
    [InlineData("192.0.2.1", "https://192.0.2.1:6443/")]
    [InlineData("one.example:443", "https://one.example/")]
    [InlineData("https://one.example:7443/", "https://one.example:7443/")]
    public void An_address_has_the_port_of_the_API_by_default(string address, string url) =>
        Assert.Equal(url, ClusterDiscovery.ParseServer(address).ToString());

    [Theory]
    [InlineData("")]
    [InlineData("http://192.0.2.1")]
    [InlineData("192.0.2")]
    [InlineData("192.0.2.1:0")]
    [InlineData("192.0.2.1:65536")]
    [InlineData("user@192.0.2.1")]
    [InlineData("192.0.2.1/api")]
    [InlineData("[2001:db8::1]")]
    public void Other_addresses_are_refused(string address) => Assert.Throws<ClusterException>(() => ClusterDiscovery.ParseServer(address));

    [Fact]
    public async Task A_server_that_only_shows_the_right_authority_never_gets_the_token()
    {
        using var other = new MachineFolderFixture();
        await using var server = await StartAsync(other, TimeSpan.Zero);

        Assert.Contains("another certificate authority", await FailureAsync(server), StringComparison.Ordinal);
        Assert.NotEmpty(server.Requests);
        Assert.All(server.Requests, request =>
            Assert.DoesNotContain("Authorization", request.Headers.Keys, StringComparer.OrdinalIgnoreCase));
    }

    [Theory]
    [InlineData(-1, "ahead of")]
    [InlineData(1, "behind")]
    public async Task A_wrong_clock_is_named(int hours, string direction)
    {
        await using var server = await StartAsync(machine, TimeSpan.FromHours(hours));

        Assert.Matches($"^the clock of this machine is [0-9]+ seconds {direction} ", await FailureAsync(server));
    }

    [Fact]
    public async Task A_closed_port_is_named()
    {
        var failure = await Assert.ThrowsAsync<ClusterException>(() => ClusterDiscovery.ReachAsync("127.0.0.1", 1, CancellationToken.None));

        Assert.StartsWith("cannot connect to port 1 of 127.0.0.1", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Its <c>cluster-info</c> has the right authority, whoever has signed its certificate.</summary>
    private async Task<FakeApi> StartAsync(MachineFolderFixture signer, TimeSpan clock)
    {
        var certificate = X509Certificate2.CreateFromPem(signer.Read("apiserver.crt"), signer.Read("apiserver.key"));
        var server = await FakeApi.StartAsync(listen => listen.UseHttps(certificate));
        var authority = Convert.ToBase64String(Encoding.ASCII.GetBytes(machine.Read("ca.crt")));
        var kubeconfig = $"clusters:\n- cluster:\n    certificate-authority-data: {authority}\n";
        server.Handler = (http, _) =>
        {
            http.Response.Headers.Date = (DateTimeOffset.UtcNow + clock).ToString("R");
            return FakeApi.JsonAsync(http, new JsonObject { ["data"] = new JsonObject { ["kubeconfig"] = kubeconfig } }.ToJsonString());
        };
        return server;
    }

    private async Task<string> FailureAsync(FakeApi server)
    {
        var token = JoinToken.Create(machine.Read("ca.crt"), isForControlPlane: false);
        var discovery = new ClusterDiscovery(new Uri($"https://127.0.0.1:{server.Port}"), token, TimeProvider.System);
        return (await Assert.ThrowsAsync<ClusterException>(() => discovery.RunAsync(CancellationToken.None))).Message;
    }
}
