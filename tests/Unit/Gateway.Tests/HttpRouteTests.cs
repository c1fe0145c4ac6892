using MiniKube.Addons.Gateway.Planning;
using MiniKube.Gateway.Tests.World;
using MiniKube.Machinery.Controllers.Gateways;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

public sealed class HttpRouteTests(Backends backends) : GatewayWorld(backends)
{
    private const string ToA = "- backendRefs: [{name: a, port: 80}]";
    private const string ToB = "- backendRefs: [{name: b, port: 80}]";

    [Fact]
    public async Task Matches_are_tried_in_the_order_of_the_specification()
    {
        await StartRouteAsync("""
            - backendRefs: [{name: a, port: 80}]
            - matches: [{path: {value: /v2}}, {headers: [{name: version, value: two}]}, {queryParams: [{name: v, value: '2'}]}]
              backendRefs: [{name: b, port: 80}]
            - matches: [{path: {type: Exact, value: /v2/x}}, {method: POST}, {path: {type: RegularExpression, value: '/id/[0-9]+'}}]
              backendRefs: [{name: c, port: 80}]
            """);
        await AssertAnswersAsync("""
            http://shop.test/v2/y => b /v2/y
            http://shop.test/v2/x => c /v2/x
            http://shop.test/v22 => a /v22
            http://shop.test/ Version=two => b /
            http://shop.test/ Version=Two => a /
            http://shop.test/?v=2 => b /?v=2
            http://shop.test/?V=2 => a /?V=2
            POST http://shop.test/ Version=two => c /
            POST http://shop.test/v2 => b /v2
            http://shop.test/id/12 => c /id/12
            http://shop.test/id/12x => a /id/12x
            """);
    }

    [Fact]
    public async Task Host_names_are_those_that_both_the_listener_and_the_route_have()
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith("{name: http, port: 8080, protocol: HTTP, hostname: '*.shop.test'}"),
            Route("all", ToA), Route("some", ToB, "www.shop.test, other.test"));
        await AssertAnswersAsync("""
            http://www.shop.test:8080/ => b /
            http://two.labels.shop.test:8080/ => a /
            http://other.test:8080/ => 404
            http://www.shop.test/ => 404
            """);
    }

    [Fact]
    public async Task Backends_with_a_weight_share_the_requests()
    {
        await StartRouteAsync("- backendRefs: [{name: a, port: 80}, {name: b, port: 80, weight: 1}, {name: c, port: 80, weight: 0}]");
        SortedSet<string> answers = new(StringComparer.Ordinal);
        for (var i = 0; i < 40; i++) answers.Add(await AskAsync("http://shop.test/"));
        Assert.Equal(["a /", "b /"], answers);
    }

    [Fact]
    public async Task Headers_are_changed_in_both_directions()
    {
        await StartRouteAsync("""
            - filters:
              - type: RequestHeaderModifier
                requestHeaderModifier: {set: [{name: one, value: set}], add: [{name: two, value: added}], remove: [three]}
              - {type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: five, value: set}], remove: [seen-four]}}
              backendRefs:
              - {name: a, port: 80, filters: [{type: RequestHeaderModifier, requestHeaderModifier: {add: [{name: six, value: own}]}}]}
            """);
        using var response = await SendAsync("http://shop.test/ One=1 Two=2 Three=3 Four=4");
        string[] headers = ["seen-one", "seen-two", "seen-three", "seen-four", "five", "seen-six"];
        Assert.Equal(["set", "2,added", "", "", "set", "own"], headers.Select(h => HeaderOf(response, h)));
    }

    [Fact]
    public async Task Requests_are_redirected_and_rewritten()
    {
        await StartRouteAsync("""
            - filters: [{type: RequestRedirect, requestRedirect: {scheme: https, statusCode: 301}}]
            - matches: [{path: {value: /old}}]
              filters:
              - type: RequestRedirect
                requestRedirect: {hostname: new.test, port: 8080, path: {type: ReplacePrefixMatch, replacePrefixMatch: /new}}
            - matches: [{path: {value: /api}}]
              filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}]
              backendRefs: [{name: a, port: 80}]
            - matches: [{path: {value: /full}}]
              filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: /one}}}]
              backendRefs: [{name: a, port: 80}]
            """);
        await AssertAnswersAsync("""
            http://shop.test/x?y=1 => 301 https://shop.test/x?y=1
            http://shop.test/old/x => 302 http://new.test:8080/new/x
            http://shop.test/api/x?y=1 => a /x?y=1
            http://shop.test/api => a /
            http://shop.test/full/x => a /one
            """);
    }

    [Fact]
    public async Task A_refused_rule_does_not_fall_through_and_a_timeout_ends_a_request()
    {
        await StartRouteAsync("""
            - backendRefs: [{name: a, port: 80}]
            - {matches: [{path: {value: /admin}}], filters: [{type: ExtensionRef}], backendRefs: [{name: a, port: 80}]}
            - {matches: [{path: {value: /hang}}], timeouts: {request: 50ms}, backendRefs: [{name: a, port: 80}]}
            """);
        await AssertAnswersAsync("http://shop.test/ => a /\nhttp://shop.test/admin => 500\nhttp://shop.test/hang => 504");
    }

    [Fact]
    public async Task A_Service_of_another_namespace_is_used_only_while_a_grant_permits_it()
    {
        await Api.ApplyAsync(Service("far", [Backends.Ports["c"]], "other"));
        await StartRouteAsync("- backendRefs: [{name: far, namespace: other, port: 80}]");
        Assert.Equal("500", await AskAsync("http://shop.test/"));
        await Api.UntilAsync(() => Resolved() == "RefNotPermitted", "the refusal");

        await Api.ApplyAsync(Grant("other", "HTTPRoute", "kind: Service, name: far"));
        await Api.UntilAsync(() => Resolved() == "ResolvedRefs", "the permission");
        Assert.Equal("c /", await AskAsync("http://shop.test/"));

        await Api.ApplyAsync(Grant("other", "HTTPRoute", "kind: Service, name: another"));
        await EventuallyAsync("500", () => AskAsync("http://shop.test/"));

        string? Resolved() =>
            All<RouteObject>("httproutes").Single().Status?.Parents[0].Conditions.Single(c => c.Type == "ResolvedRefs").Reason;
    }

    [Fact]
    public async Task An_HTTPS_listener_opens_when_its_Secret_is_granted_and_closes_with_its_Gateway()
    {
        await DefineGatewayApiAsync();
        await StartAsync(Secret("tls", "granted", "other"), Route("web", ToA),
            GatewayWith("{name: https, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: tls, namespace: other}]}}"));
        Assert.False(IsOpen(8443));

        await Api.ApplyAsync(Grant("other", "Gateway", "kind: Secret"));
        await Api.UntilAsync(IsProgrammed, "the listener");
        Assert.Equal(("a /", "CN=granted"), (await AskAsync("https://shop.test:8443/"), Subject));

        await Api.DeleteAsync("Gateway", "default", "main");
        await EventuallyAsync(false, () => Task.FromResult(IsOpen(8443)));
    }

    [Fact]
    public async Task The_definitions_can_be_installed_while_Ingresses_are_served()
    {
        await StartAsync(Ingress("web", Rule("ingress.test", "Prefix / b")));
        await DefineGatewayApiAsync();
        await Api.ApplyAsync(GatewayWith(Http) + "\n---\n" + Route("web", ToA));
        await Api.UntilAsync(IsProgrammed, "the Gateway");
        await EventuallyAsync("a /", () => AskAsync("http://shop.test/"));
        Assert.Equal("b /", await AskAsync("http://ingress.test/"));
    }

    private bool IsProgrammed() =>
        All<GatewayObject>("gateways").Single().Status?.Conditions.Any(c => c is { Type: "Programmed", Status: "True" }) == true;

    private async Task StartRouteAsync(string rules)
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith(Http), Route("web", rules));
    }
}
