using MiniKube.Gateway.Tests.World;
using MiniKube.Machinery.Api.Rules;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>An HTTPRoute that was written for another implementation is not more open here.</summary>
public sealed class MovedRouteTests(Backends backends) : GatewayWorld(backends)
{
    private const string ToA = "backendRefs: [{name: a, port: 80}]";

    [Theory]
    [InlineData("konghq.com/protocols", "https")]
    [InlineData("nginx.ingress.kubernetes.io/force-ssl-redirect", "true")]
    public void An_annotation_that_only_an_Ingress_honours_closes_a_route(string key, string value) =>
        Assert.Equal([key], IngressAccessControl.UnenforcedOnRoute(new Dictionary<string, string> { [key] = value }));

    [Fact]
    public async Task A_backend_with_an_unknown_protocol_gets_no_request()
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith(Http), Route("web", "- " + ToA), Service("a", [], appProtocol: "example.com/mtls"));
        Assert.Equal("500", await AskAsync("http://shop.test/"));
        await EventAsync("unsupported appProtocol: example.com/mtls");
    }

    [Fact]
    public async Task A_guarded_rule_whose_match_is_not_supported_does_not_fall_through()
    {
        const string Guard = "filters: [{type: ExtensionRef, extensionRef: {kind: Middleware, name: login}}]";
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith(Http), Route("web", $$"""
            - {{{ToA}}}
            - {matches: [{path: {type: RegularExpression, value: '^/admin/(?!help).*'} }], {{Guard}}, {{ToA}} }
            - {matches: [{path: {value: /api}, headers: [{type: Glob, name: a, value: '*'}]}], {{Guard}}, {{ToA}} }
            """));
        await AssertAnswersAsync("http://shop.test/ => a /\nhttp://shop.test/admin/users => 500\nhttp://shop.test/api a=b => 500");
        await EventAsync("Dropped Rule: rules[1]");
    }

    [Fact]
    public async Task A_refused_Gateway_gets_an_event()
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith(Http) + "\n  tls: {backend: {minimumVersion: 2}}", Route("web", "- " + ToA));
        Assert.Equal("404", await AskAsync("http://shop.test/"));
        await EventAsync("unsupported field: minimumVersion");
    }
}
