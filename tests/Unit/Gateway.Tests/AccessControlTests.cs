using MiniKube.Gateway.Tests.World;
using MiniKube.Machinery.Api.Types.Networking;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>What asks for access control that the gateway lacks is not served, neither by its own rules nor by broader ones.</summary>
public sealed class AccessControlTests(Backends backends) : GatewayWorld(backends)
{
    private const string Nginx = "nginx.ingress.kubernetes.io/";
    private const string Password = Nginx + "auth-type: digest";

    [Fact]
    public async Task The_route_the_address_and_the_event_follow_the_annotation()
    {
        var ingress = Ingress("web", Rule("shop.test", "Prefix / a"));
        await StartAsync(With(Nginx + "whitelist-source-range: '0.0.0.0/0,::/0'", ingress));
        Assert.Equal("a /", await AskAsync("http://shop.test/"));
        await Api.UntilAsync(HasAddress, "the address");

        await Api.ApplyAsync(With(Nginx + "whitelist-source-range: office", ingress));
        await EventuallyAsync("403", () => AskAsync("http://shop.test/"));
        await Api.UntilAsync(() => !HasAddress() && Warning() is not null, "a warning instead of the address");
        Assert.All(Status().Ports!, port => Assert.Equal("mk.dev/AccessControlNotEnforced", port.Error));
        Assert.Matches("^not served: .*/whitelist-source-range; .office. is not an IP .* correct it.* use the class of", Warning());

        await Api.ApplyAsync(With(Nginx + "whitelist-source-range: ''", ingress));
        await EventuallyAsync("a /", () => AskAsync("http://shop.test/"));
        await Api.UntilAsync(HasAddress, "the address");

        IngressLoadBalancerIngress Status() => All<Ingress>("ingresses").Single().Status?.LoadBalancer?.Ingress?.Single() ?? new();
        bool HasAddress() => Status().Ip is not null;
        string? Warning() => (string?)Api.All("events")
            .FirstOrDefault(e => ((string?)e["type"], (string?)e["reason"]) == ("Warning", "AccessControlNotEnforced"))?["message"];
    }

    [Fact]
    public async Task Refused_paths_do_not_reach_a_broader_rule()
    {
        await StartAsync(Ingress("open", Rule("shop.test", "Prefix / a", "Prefix /admin/help a")),
            With(Password, Ingress("private", Rule("shop.test", "Prefix /admin a", "Exact /one a", "Prefix '/(x|y)/z(/|$)(.*)' a",
                "ImplementationSpecific /files/* a", "ImplementationSpecific /db a", "ImplementationSpecific '/v/(?!open)' a"))));
        await AssertAnswersAsync("""
            http://shop.test/admin => 403
            https://shop.test/admin/users => 403
            http://shop.test//admin => 403
            http://shop.test/admin%2fusers => 403
            http://shop.test/admin/help/..%2Fusers => 403
            http://shop.test/one => 403
            http://shop.test/Y/z/1 => 403
            http://shop.test/files/1 => 403
            http://shop.test/db.php => 403
            http://shop.test/v/1 => 403
            http://shop.test/admin/help => a /admin/help
            http://shop.test/administration => a /administration
            http://shop.test/one/more => a /one/more
            http://shop.test/y//a%2Fb => a /y//a%2Fb
            """);
    }

    [Fact]
    public async Task Refused_hosts_and_default_backends_do_not_reach_those_of_others()
    {
        await StartAsync(Ingress("open", Rule("*.shop.test", "Prefix / a"), Rule("two.shop.test", "Prefix /open b")),
            With(Password, Ingress("one", Rule("one.shop.test", "Prefix / a"))),
            With(Password, Object("Ingress", "two", $"defaultBackend: {Backend("a")}\nrules: [{Rule("two.shop.test", "Prefix /x a")}]")));
        await AssertAnswersAsync("""
            http://one.shop.test/ => 403
            http://two.shop.test/ => 403
            http://elsewhere.test/ => 403
            http://two.shop.test/open => b /open
            http://www.shop.test/ => a /
            """);
    }

    [Fact]
    public async Task Canaries_and_Ingresses_of_a_guarded_host_inherit_the_refusal()
    {
        const string Canary = Nginx + "canary: 'true'";
        await StartAsync(With(Canary, Ingress("canary", Rule("shop.test", "Prefix / b"))),
            With($"{Canary}, {Password}", Ingress("canary-of-open", Rule("open.test", "Prefix / b"))),
            With(Password, Ingress("main", Rule("shop.test", "Prefix / a"))), Ingress("open", Rule("open.test", "Prefix / a")),
            With("nginx.org/mergeable-ingress-type: master, nginx.org/basic-auth-secret: users", Ingress("master", "{host: merged.test}")),
            With("nginx.org/mergeable-ingress-type: minion", Ingress("minion", Rule("merged.test", "Prefix /tea a"))),
            With(Nginx + "auth-tls-secret: default/ca", Ingress("mutual", Rule("mutual.test", "Prefix / a"))),
            Ingress("sibling", Rule("mutual.test", "Prefix /api b")),
            Ingress("solver", Rule("mutual.test", "Exact /.well-known/acme-challenge/1 c")));
        await AssertAnswersAsync("""
            http://shop.test/ => 403
            http://open.test/ => a /
            http://merged.test/tea => 403
            https://mutual.test/api => 403
            http://mutual.test/.well-known/acme-challenge/1 => c /.well-known/acme-challenge/1
            """);
    }

    [Fact]
    public async Task An_annotation_of_a_Service_refuses_what_leads_to_it()
    {
        await DefineGatewayApiAsync();
        await StartAsync(Ingress("web", Rule("shop.test", "Prefix / a")), GatewayWith(Http),
            Route("web", "- backendRefs: [{name: a, port: 80}]", "route.test"));
        await AssertAnswersAsync("http://shop.test/ => a /\nhttp://route.test/ => a /");

        await Api.ApplyAsync(With("konghq.com/plugins: login", Service("a", [])));
        await EventuallyAsync("403", () => AskAsync("http://shop.test/"));
        Assert.Equal("500", await AskAsync("http://route.test/"));
    }

    [Fact]
    public async Task A_broader_HTTPRoute_does_not_get_what_is_refused()
    {
        const string ToBackend = "backendRefs: [{name: a, port: 80}]";
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith(Http), Route("open", "- " + ToBackend, "shop.test"),
            With(Password, Ingress("web", Rule("shop.test", "Prefix /admin a"))),
            With("konghq.com/plugins: login", Route("plugin", At("/plugin", ""), "shop.test")),
            Route("filter", At("/filter", "{type: ExtensionRef, extensionRef: {kind: Middleware, name: login}}"), "shop.test"),
            Route("external", At("/external", "{type: ExternalAuth, externalAuth: {protocol: HTTP}}"), "shop.test"));
        await AssertAnswersAsync("""
            http://shop.test/ => a /
            http://shop.test/admin => 403
            http://shop.test/plugin => 500
            http://shop.test/filter => 500
            http://shop.test//filter => 500
            http://shop.test/external => 500
            """);

        static string At(string path, string filter) =>
            $"- {{matches: [{{path: {{type: PathPrefix, value: {path}}}}}], filters: [{filter}], {ToBackend}}}";
    }

    [Theory]
    [InlineData("tls: {frontend: {default: {validation: {caCertificateRefs: [{name: ca}]}}}}", "")]
    [InlineData("", ", frontendValidation: {caCertificateRefs: [{name: ca}]}")]
    public async Task The_routes_of_a_listener_that_asks_for_client_certificates_are_refused(string ofGateway, string ofListener)
    {
        var listener = $"{{name: https, port: 443, protocol: HTTPS, tls: {{certificateRefs: [{{name: one}}]{ofListener}}}}}";
        await DefineGatewayApiAsync();
        await StartAsync(Secret("one", "first"), $"{GatewayWith(listener)}\n  {ofGateway}", Ingress("open", Rule("", "Prefix / a")),
            Route("web", "- backendRefs: [{name: a, port: 80}]", "shop.test"));
        await AssertAnswersAsync("https://shop.test/ => 403\nhttps://other.test/ => a /");
    }
}
