using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>The annotations of an Ingress that choose among Services and pods.</summary>
public sealed class SessionTests(Backends backends) : GatewayWorld(backends)
{
    private const int Requests = 30;
    private const string TraefikCookie = "traefik.ingress.kubernetes.io/service.sticky.cookie";

    private static readonly string Shop = Ingress("shop", Rule("shop.test", "Prefix / all"));
    private static readonly string Main = Ingress("main", Rule("shop.test", "Prefix / a"));
    private static readonly string Canary = Ingress("canary", Rule("shop.test", "Prefix / b", "Prefix /new b"));

    private string All => Service("all", [Backends.Ports["a"], Backends.Ports["b"], Backends.Ports["c"]]);

    [Fact]
    public async Task A_cookie_keeps_a_browser_on_its_pod_until_that_pod_is_gone()
    {
        await StartAsync(All, Nginx("affinity: cookie; session-cookie-name: route; session-cookie-max-age: '60'", Shop));
        var (pod, cookie) = await FirstVisitAsync();
        Assert.Matches("^route=[0-9a-f]+; max-age=60; path=/; httponly$", cookie);
        var request = "http://shop.test/ Cookie=" + cookie.Split(';')[0];
        Assert.Equal([pod], await AnswersAsync(request));
        Assert.Equal(["a /", "b /", "c /"], await AnswersAsync("http://shop.test/"));

        await Api.DeleteAsync("EndpointSlice", "default", $"all-{pod[0] - 'a'}");
        await EventuallyAsync(false, async () => await AskAsync(request) == pod);
        using var moved = await SendAsync(request);
        Assert.StartsWith("route=", HeaderOf(moved, "Set-Cookie"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Traefik_asks_for_the_cookie_on_the_Service()
    {
        await StartAsync(All, With($"{TraefikCookie}: 'true', {TraefikCookie}.name: pod", Service("all", [])), Shop);
        var (pod, cookie) = await FirstVisitAsync();
        Assert.Matches("^pod=[0-9a-f]+; path=/$", cookie);
        Assert.Equal([pod], await AnswersAsync("http://shop.test/ Cookie=" + cookie.Split(';')[0]));
    }

    [Fact]
    public async Task Requests_with_the_same_hash_key_reach_the_same_pod()
    {
        await StartAsync(All, Nginx("upstream-hash-by: $http_x_user", Shop));
        SortedSet<string> pods = new(StringComparer.Ordinal);
        for (var user = 0; user < Requests; user++) pods.Add(Assert.Single(await AnswersAsync($"http://shop.test/ X-User={user}", 4)));
        Assert.True(pods.Count > 1);
    }

    [Fact]
    public async Task A_canary_is_chosen_by_its_header_then_by_its_cookie_and_has_no_paths_of_its_own()
    {
        await StartAsync(Secret("canary", "canary"), Secret("main", "main"),
            Nginx("canary: 'true'; canary-by-header: X-Canary; canary-by-cookie: beta", Canary) + Tls("canary"), Main + Tls("main"));
        await AssertAnswersAsync("""
            https://shop.test/ => a /
            https://shop.test/new => a /new
            https://shop.test/ X-Canary=always => b /
            https://shop.test/ Cookie=beta=always => b /
            https://shop.test/ X-Canary=never Cookie=beta=always => a /
            https://shop.test/ X-Canary=other Cookie=beta=always => b /
            """);
        Assert.Equal("CN=main", Subject);
        await EventAsync("shop.test/new gets no requests");

        static string Tls(string secret) => $"\n  tls: [{{hosts: [shop.test], secretName: {secret}}}]";
    }

    [Theory]
    [InlineData(0, "a /")]
    [InlineData(50, "a /,b /")]
    [InlineData(100, "b /")]
    public async Task A_canary_takes_its_weight(int weight, string answers)
    {
        await StartAsync(Main, Nginx($"canary: 'true'; canary-weight: '{weight}'", Canary));
        Assert.Equal(answers.Split(','), await AnswersAsync("http://shop.test/"));
    }

    [Fact]
    public async Task A_canary_takes_nothing_without_pods_or_from_the_default_backend_of_another_host()
    {
        const string Whole = "canary: 'true'; canary-weight: '100'";
        await StartAsync(Main, Service("none", []), Nginx(Whole, Ingress("empty", Rule("shop.test", "Prefix / none"))),
            Object("Ingress", "other", $"defaultBackend: {Backend("c")}\nrules: [host: other.test]"),
            Nginx(Whole, Object("Ingress", "canary", $"defaultBackend: {Backend("b")}\nrules: [host: shop.test]")));
        await AssertAnswersAsync("http://shop.test/ => a /\nhttp://other.test/ => c /");
    }

    [Fact]
    public async Task A_canary_is_guarded_like_its_main_Ingress()
    {
        await StartAsync(Nginx("whitelist-source-range: 192.0.2.0/24", Main), Nginx("canary: 'true'; canary-weight: '100'", Canary));
        Assert.Equal("403", await AskAsync("http://shop.test/"));
    }

    private async Task<(string Pod, string Cookie)> FirstVisitAsync()
    {
        using var response = await SendAsync("http://shop.test/");
        return (await response.Content.ReadAsStringAsync(), HeaderOf(response, "Set-Cookie"));
    }

    private async Task<SortedSet<string>> AnswersAsync(string request, int times = Requests)
    {
        SortedSet<string> answers = new(StringComparer.Ordinal);
        for (var i = 0; i < times; i++) answers.Add(await AskAsync(request));
        return answers;
    }
}
