using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>An Ingress that was written for another controller is not more open here, and sends no requests elsewhere.</summary>
public sealed class MovedIngressTests(Backends backends) : GatewayWorld(backends)
{
    private const string Login = "auth-type: basic; auth-secret: users";
    private const string Router = "traefik.ingress.kubernetes.io/router.";

    private static readonly string Users = $"kind: Secret\nmetadata: {{name: users}}\ndata: {{auth: {Base64("ann:{PLAIN}pw")}}}";

    [Fact]
    public async Task A_password_is_neither_asked_for_nor_accepted_over_HTTP_if_the_host_has_TLS()
    {
        await DefineGatewayApiAsync();
        await StartAsync(Users, Secret("listener", "listener.test"), Secret("unlisted", "unlisted.test"),
            GatewayWith("{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: listener}]}}"),
            Nginx(Login, Site("own")) + Tls("hosts: [own.test]"),
            Nginx(Login + "; ssl-redirect: 'false'", Site("unasked")) + Tls("hosts: [unasked.test], secretName: missing"),
            Nginx(Login, Site("sibling")), Ingress("tls", Rule("sibling.test", "Prefix /open a")) + Tls("hosts: [sibling.test]"),
            Nginx(Login, Site("unlisted")) + Tls("hosts: [other.test], secretName: unlisted"),
            Nginx(Login, Ingress("wild", Rule("*.wild.test", "Prefix / a"))) + Tls("hosts: [www.wild.test]"),
            Nginx(Login, Site("listener")), Nginx(Login, Site("plain")),
            Nginx(Login, Ingress("any", Rule("", "Prefix /any a"))) + Tls("secretName: missing"));
        await AssertAnswersAsync("""
            http://own.test/x?y => 308 https://own.test/x?y
            http://own.test/.well-known/acme-challenge/1 => 308 https://own.test/.well-known/acme-challenge/1
            https://own.test/ => 401
            http://unasked.test/ => 308 https://unasked.test/
            http://sibling.test/ => 308 https://sibling.test/
            http://sibling.test/open => a /open
            http://unlisted.test/ => 308 https://unlisted.test/
            http://www.wild.test/ => 308 https://www.wild.test/
            http://listener.test/ => 308 https://listener.test/
            http://other.example/any => 308 https://other.example/any
            http://plain.test/ => 401
            """);

        using var client = new HttpClient(NewHandler()) { DefaultRequestHeaders = { Authorization = new("Basic", Base64("ann:pw")) } };
        using var response = await client.GetAsync("http://own.test/", CancellationToken.None);
        Assert.Equal(308, (int)response.StatusCode);
        Assert.Equal("a /", await client.GetStringAsync("https://own.test/", CancellationToken.None));
    }

    [Theory]
    [InlineData("nginx.ingress.kubernetes.io/proxy-body-size: '0'", "308 https://shop.test/")]
    [InlineData("nginx.ingress.kubernetes.io/ssl-redirect: 'false'", "a /")]
    [InlineData("ingress.kubernetes.io/ssl-redirect: 'true'", "308 https://shop.test/")]
    [InlineData("ingress.kubernetes.io/force-ssl-redirect: 'True'", "308 https://shop.test/")]
    [InlineData("haproxy.org/ssl-redirect: 'true'", "308 https://shop.test/")]
    [InlineData("kubernetes.io/ingress.allow-http: 'false'", "308 https://shop.test/")]
    [InlineData("konghq.com/protocols: https", "308 https://shop.test/")]
    [InlineData(Router + "tls: 'true'", "308 https://shop.test/")]
    [InlineData(Router + "entrypoints: 'web, websecure'", "a /")]
    [InlineData("cert-manager.io/cluster-issuer: acme", "a /")]
    public async Task HTTP_is_redirected_if_the_former_controller_did_not_serve_it(string annotation, string answer)
    {
        await StartAsync(With(annotation, Site("shop")) + Tls("hosts: [shop.test]"));
        await AssertAnswersAsync($"http://shop.test/ => {answer}\nhttps://shop.test/ => a /");
    }

    [Fact]
    public async Task Entry_points_choose_the_port()
    {
        const string Web = Router + "entrypoints: web";
        const string WebSecure = Router + "entrypoints: websecure";
        await StartAsync(Ingress("all", Rule("*.test", "Prefix / c")), With(WebSecure, Site("secure")), With(Web, Site("plain")),
            With(Router + "entrypoints: internal", Site("internal")),
            With(WebSecure, Site("pair")), With(Web, Ingress("pair-http", Rule("pair.test", "Prefix / b"))),
            With($"{Web}, {Router}middlewares: redirect", Site("moved")),
            With(WebSecure, Ingress("moved-https", Rule("moved.test", "Prefix / b"))),
            With($"{Web}, {Router}middlewares: login", Site("guarded")));
        await AssertAnswersAsync("""
            https://secure.test/ => a /
            http://secure.test/ => 308 https://secure.test/
            http://secure.test/.well-known/acme-challenge/1 => 308 https://secure.test/.well-known/acme-challenge/1
            http://plain.test/ => a /
            https://plain.test/ => c /
            http://internal.test/ => 403
            https://internal.test/ => 403
            http://pair.test/ => b /
            https://pair.test/ => a /
            http://moved.test/ => 403
            https://moved.test/ => b /
            https://guarded.test/ => 403
            """);
        await EventAsync("router.entrypoints must include web or websecure");
    }

    [Fact]
    public async Task A_certificate_is_chosen_by_its_own_names_if_no_Ingress_lists_the_host()
    {
        using var wildcard = Certificates.Create("wildcard", null, "*.shop.test");
        await StartAsync(Secret("wildcard", wildcard),
            Ingress("web", Rule("www.shop.test", "Prefix / a")) + Tls("hosts: [shop.test], secretName: wildcard"));
        Assert.Equal(("a /", "CN=wildcard"), (await AskAsync("https://www.shop.test/"), Subject));
    }

    [Fact]
    public async Task An_unknown_rule_closes_all_that_its_paths_can_mean()
    {
        await StartAsync(Site("shop"), Nginx("a-future-rule: 'on'; use-regex: 'true'", Ingress("new", Rule("shop.test", "Prefix /db a"))));
        await AssertAnswersAsync("http://shop.test/ => a /\nhttp://shop.test/db => 403\nhttp://shop.test/DB.php => 403");
    }

    [Fact]
    public async Task A_Service_that_asks_for_TLS_gets_it_or_no_requests()
    {
        await StartAsync(With("traefik.ingress.kubernetes.io/service.serversscheme: https", Service("tls", [])),
            With("projectcontour.io/upstream-protocol.tls: '80'", Service("a", [])),
            With("traefik.ingress.kubernetes.io/service.sticky.cookie: 'true', cloud.google.com/neg: x", Service("b", [])),
            Site("contour"), Ingress("traefik", Rule("traefik.test", "Prefix / tls", "Prefix /b b")));
        await AssertAnswersAsync("http://traefik.test/ => tls /\nhttp://traefik.test/b => b /b\nhttp://contour.test/ => 403");
    }

    private static string Site(string name) => Ingress(name, Rule(name + ".test", "Prefix / a"));

    private static string Tls(string entry) => $"\n  tls: [{{{entry}}}]";
}
