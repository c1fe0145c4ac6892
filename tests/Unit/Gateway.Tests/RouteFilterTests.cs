using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>CORS, mirrors and retries.</summary>
public sealed class RouteFilterTests(Backends backends) : GatewayWorld(backends)
{
    private const string ToA = "backendRefs: [{name: a, port: 80}]";
    private const string AllowOrigin = "Access-Control-Allow-Origin";

    [Theory]
    [InlineData("https://app.shop.test", "https://app.shop.test")]
    [InlineData("https://shop.test.example", "")]
    [InlineData("http://app.shop.test", "")]
    public async Task Only_listed_origins_are_allowed_by_a_route_and_by_an_Ingress(string origin, string allowed)
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith(Http),
            Route("web", $"- {{filters: [{{type: CORS, cors: {{allowOrigins: ['https://*.shop.test']}}}}], {ToA}}}", "route.test"),
            Nginx("enable-cors: 'true'; cors-allow-origin: 'https://*.shop.test'", Ingress("web", Rule("ingress.test", "Prefix / a"))));
        foreach (var host in (string[])["route.test", "ingress.test"])
        {
            using var preflight = await SendAsync($"OPTIONS http://{host}/ Origin={origin} Access-Control-Request-Method=GET");
            using var response = await SendAsync($"http://{host}/ Origin={origin}");
            Assert.Equal((allowed, ""), (HeaderOf(preflight, AllowOrigin), await preflight.Content.ReadAsStringAsync()));
            Assert.Equal((allowed, "a /"), (HeaderOf(response, AllowOrigin), await response.Content.ReadAsStringAsync()));
        }
    }

    [Fact]
    public async Task A_mirror_gets_a_copy_with_the_body_and_its_answer_is_dropped()
    {
        await StartRouteAsync("filters: [{type: RequestMirror, requestMirror: {backendRef: {name: b, port: 80}}}]");
        Assert.Equal("a /copy", await AskAsync("http://shop.test/copy CDN-Loop=mk-mirror"));
        Assert.Equal("a /mirrored body", await AskAsync("POST http://shop.test/mirrored", "body"));
        await EventuallyAsync(true, () => Task.FromResult(Backends.Answers.Contains("b /mirrored body")));
        Assert.DoesNotContain("b /copy", Backends.Answers);
    }

    [Theory]
    [InlineData("/fail/twice", "attempts: 2, codes: [503]", "a /fail/twice body")]
    [InlineData("/fail/once", "attempts: 1, codes: [503]", "503")]
    [InlineData("/fail/other", "attempts: 2, codes: [500]", "503")]
    public async Task A_request_is_repeated_with_its_body_for_the_listed_codes(string path, string retry, string answer)
    {
        await StartRouteAsync($"retry: {{{retry}, backoff: 1ms}}");
        Assert.Equal(answer, await AskAsync("POST http://shop.test" + path, "body"));
    }

    private async Task StartRouteAsync(string field)
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith(Http), Route("web", $"- {{{field}, {ToA}}}"));
    }
}
