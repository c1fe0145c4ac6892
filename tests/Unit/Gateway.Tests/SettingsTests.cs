using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

public sealed class SettingsTests(Backends backends) : GatewayWorld(backends)
{
    [Fact]
    public async Task A_trusted_proxy_reports_the_client_until_the_setting_is_removed()
    {
        const string Request = "http://shop.test/ X-Forwarded-Proto=https X-Forwarded-For=192.0.2.1,192.0.2.2,10.0.0.1";
        await StartAsync(Settings("trusted-proxies: '127.0.0.1, 10.0.0.0/8'"),
            Nginx("force-ssl-redirect: 'true'; allowlist-source-range: 192.0.2.2", Ingress("web", Rule("", "Prefix / a"))));
        using var response = await SendAsync(Request);
        string[] headers = ["X-Forwarded-For", "X-Real-IP", "X-Forwarded-Proto", "X-Forwarded-Port"];
        Assert.Equal(["192.0.2.1, 192.0.2.2, 10.0.0.1, 127.0.0.1", "192.0.2.2", "https", "443"],
            headers.Select(h => HeaderOf(response, "seen-" + h)));
        Assert.Equal("403", await AskAsync(Request + ",192.0.2.3"));

        await Api.ApplyAsync(Settings("trusted-proxies: all, colour: red"));
        await EventAsync("trusted-proxies: \"all\" is not an IP address");
        await EventAsync("unknown setting colour");
        Assert.Equal("a /", await AskAsync(Request));

        await Api.DeleteAsync("ConfigMap", "kube-system", "mk-gateway");
        await EventuallyAsync("308 https://shop.test/", () => AskAsync(Request));
    }

    [Fact]
    public async Task Requests_are_logged_and_counted_while_their_route_exists()
    {
        await StartAsync(Settings("access-log: 'true'"), Ingress("web", Rule("", "Prefix / a")));
        await AskAsync("http://shop.test/x?token=1");
        await EventuallyAsync(1, () => Task.FromResult(AccessLog.Lines.Count));
        Assert.Matches(@"^127.0.0.1 GET http://shop.test/x 200 \d+ms Ingress/default/web 127.0.0.1:\d+$", AccessLog.Lines.Single());
        Assert.Contains("""
            gateway_requests_total{kind="Ingress",route_namespace="default",route="web",backend="default/a",method="GET",code="200"} 1
            """, Metrics, StringComparison.Ordinal);

        await Api.DeleteAsync("Ingress", "default", "web");
        await EventuallyAsync(false, () => Task.FromResult(Metrics.Contains("route=\"web\"", StringComparison.Ordinal)));
    }

    private static string Settings(string data) =>
        $"kind: ConfigMap\nmetadata: {{name: mk-gateway, namespace: kube-system}}\ndata: {{{data}}}";
}
