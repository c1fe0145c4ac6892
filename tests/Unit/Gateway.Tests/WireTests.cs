using System.Net;
using System.Net.Sockets;
using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>Each test plays both the client and the backend, byte by byte. <c>|</c> is a line break.</summary>
public sealed class WireTests(Backends backends) : GatewayWorld(backends)
{
    [Theory]
    [InlineData("demo")]
    [InlineData("SPDY/3.1")]
    public Task Any_upgrade_passes(string protocol) => PlayAsync($"Connection: Upgrade|Upgrade: {protocol}|", async (client, backend) =>
    {
        Assert.Matches($@"^POST / .*\|Connection: Upgrade\|Upgrade: {protocol}\|", await backend.ReadAsync());
        await backend.SendAsync($"HTTP/1.1 101 OK|Connection: Upgrade|Upgrade: {protocol}||hello");
        Assert.Matches($@"^HTTP/1.1 101 .*\|Upgrade: {protocol}\|", await client.ReadAsync("||hello"));
        await client.SendAsync("é|");
        Assert.Equal("é|", await backend.ReadAsync("|"));
    });

    [Fact]
    public Task A_browser_can_ask_for_HTTPS() => PlayAsync("Upgrade-Insecure-Requests: 1|", async (_, backend) =>
        Assert.Matches(@"\|Upgrade-Insecure-Requests: 1\|", await backend.ReadAsync()));

    [Fact]
    public Task An_offer_of_h2c_is_dropped() => PlayAsync("Connection: Upgrade|Upgrade: h2c|", async (client, backend) =>
    {
        Assert.DoesNotMatch("Upgrade", await backend.ReadAsync());
        await backend.SendAsync("HTTP/1.1 101 OK|Connection: Upgrade|Upgrade: h2c||");
        Assert.Matches("^HTTP/1.1 502 ", await client.ReadAsync());
    });

    [Theory]
    [InlineData("Connection: close")]
    [InlineData("Content-Length: 4")]
    public Task The_headers_do_not_wait_for_the_body(string framing) => PlayAsync("", async (client, backend) =>
    {
        await backend.ReadAsync();
        await backend.SendAsync($"HTTP/1.1 200 OK|{framing}||");
        Assert.Matches("^HTTP/1.1 200 ", await client.ReadAsync());
        await backend.SendAsync("data");
        await client.ReadAsync("data");
    });

    [Theory]
    [InlineData("Content-Length: 1000000000|", "", "large", true)]
    [InlineData("Content-Length: 1000000000|", "", "", false)]
    [InlineData("Transfer-Encoding: chunked|", "", "large", false)]
    [InlineData("Content-Length: 1000000000|Expect: 100-continue|", "", "large", false)]
    [InlineData("Content-Length: 1000000000|Expect: 100-continue|", "HTTP/1.1 100 Continue||", "large", true)]
    public Task A_backend_can_refuse_an_upload_early(string headers, string interim, string body, bool closes) =>
        PlayAsync(headers, async (client, backend) =>
        {
            await backend.ReadAsync();
            await backend.SendAsync($"{interim}HTTP/1.1 413 No|Content-Length: {body.Length}|Max: 5||{body}");
            if (closes) backend.Dispose();
            Assert.Matches("HTTP/1.1 413 ", await client.ReadAsync("Max: 5||" + body));
        });

    [Fact]
    public Task An_upload_goes_on_during_its_response() => PlayAsync("Transfer-Encoding: chunked|", async (client, backend) =>
    {
        await backend.ReadAsync();
        await backend.SendAsync("HTTP/1.1 200 OK|Transfer-Encoding: chunked||");
        await client.ReadAsync();
        foreach (var chunk in (string[])["1|a|", "1|b|", "0||"])
        {
            await client.SendAsync(chunk);
            await backend.SendAsync(await backend.ReadAsync(chunk));
            Assert.Equal(chunk, await client.ReadAsync(chunk));
        }
    });

    [Theory]
    [InlineData("204 No Content|Content-Length: 2||{}", "204")]
    [InlineData("205 Reset Content|Content-Length: 2||{}", "205")]
    [InlineData("304 Not Modified|Content-Length: 2||", "304")]
    [InlineData("200 OK|Content-Length: 2|Content-Length: 2||{}", @"200 .*Content-Length: 2\|")]
    [InlineData("200 OK|Content-Length: 2|Content-Length: 3||{}", "502")]
    [InlineData("200 OK|Content-Length: 9|Transfer-Encoding: chunked||2|{}|0||", "200 (?!.*Content-Length)")]
    [InlineData("200 Très bien\nName : é\u0001x\nContent-Length: 0\n\n", "200 OK.*Name: é x")]
    [InlineData("200|Strict-Transport-Security: max-age=1|Set-Cookie: a=1|Set-Cookie: b=2||", @"200 (?=.*max-age).*a=1\|Set-Cookie: b=2")]
    public Task Sloppy_responses_pass_unless_they_are_ambiguous(string sent, string received) => PlayAsync("", async (client, backend) =>
    {
        await backend.ReadAsync();
        await backend.SendAsync("HTTP/1.1 " + sent);
        Assert.Matches("^HTTP/1.1 " + received, await client.ReadAsync());
    });

    [Fact]
    public async Task UTF8_is_escaped_in_every_target_of_a_connection_and_in_no_body()
    {
        await StartAsync(Ingress("web", Rule("", "Prefix /é a")));
        using var client = await ConnectAsync();
        await client.SendAsync("PUT /é?q=é HTTP/1.1|Host: x|Content-Length: 5||é|.PUT /unread HTTP/1.1|Host: x|Content-Length: 4||é|"
            + "PUT /é HTTP/1.1|Host: x|Transfer-Encoding: chunked||2|é|0||GET /é/last HTTP/1.1|Host: x||");
        Assert.Matches(@"a /%C3%A9\?q=%C3%A9 é\|\..* 404 .*a /%C3%A9 é.*a /%C3%A9/last", await client.ReadAsync("/last"));
    }

    private async Task PlayAsync(string headers, Func<RawConnection, RawConnection, Task> play)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await StartAsync(Service("a", [((IPEndPoint)listener.LocalEndpoint).Port]), Ingress("web", Rule("", "Prefix / a")));
        using var client = await ConnectAsync();
        await client.SendAsync($"POST / HTTP/1.1|Host: shop.test|{headers}|");
        using var backend = new RawConnection(await listener.AcceptSocketAsync().WaitAsync(TimeSpan.FromMinutes(1)));
        await play(client, backend);
    }
}
