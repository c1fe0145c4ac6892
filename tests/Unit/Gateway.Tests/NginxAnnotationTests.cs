using System.Net;
using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

public sealed class NginxAnnotationTests(Backends backends) : GatewayWorld(backends)
{
    private const string Login = "auth-type: basic; auth-secret: users";

    [Theory]
    [InlineData("auth-file", "auth", "ann:")]
    [InlineData("auth-map", "ann", "")]
    public async Task Passwords_follow_their_Secret(string type, string key, string prefix)
    {
        await StartAsync(Site("shop", $"{Login}; auth-secret-type: {type}; auth-realm: \"a \\\"b\\\"\\nc\""));
        Assert.Equal("503", await AskAsync("http://shop/"));
        await EventAsync("Secret default/users not found");

        await Api.ApplyAsync(Users(key, prefix + "{PLAIN}one"));
        await EventuallyAsync(HttpStatusCode.OK, () => LogInAsync("ann:one"));
        using var challenge = await SendAsync("http://shop/");
        Assert.Equal("Basic realm=\"a \\\"b\\\" c\"", HeaderOf(challenge, "WWW-Authenticate"));

        await Api.ApplyAsync(Users(key, prefix + "{PLAIN}two"));
        await EventuallyAsync(HttpStatusCode.Unauthorized, () => LogInAsync("ann:one"));
    }

    [Fact]
    public async Task A_guarded_path_is_not_reached_through_another_rule()
    {
        await StartAsync(Users("auth", "ann:{PLAIN}one"), Ingress("open", Rule("shop", "Prefix / a")),
            Site("shop", Login, "Prefix /admin a", "ImplementationSpecific /db a"),
            Nginx("canary: 'true'", Ingress("canary", Rule("shop", "Prefix /admin b"))));
        await AssertAnswersAsync("""
            http://shop/ => a /
            http://shop/admin => 401
            http://shop//admin => 401
            http://shop/admin%2Fusers => 401
            http://shop/db.php => 401
            """);
    }

    [Fact]
    public async Task Source_ranges_are_enforced_and_invalid_guards_are_refused()
    {
        await StartAsync(Users("auth", "ann:{PLAIN}one"), Site("in", "whitelist-source-range: '192.0.2.1, 127.0.0.9/8'"),
            Site("out", "allowlist-source-range: 192.0.2.0/24"), Site("denied", "denylist-source-range: 127.0.0.1"),
            Site("typo", "denylist-source-range: '10.1'"), Site("both", $"{Login}; allowlist-source-range: 127.0.0.1"),
            Site("near", $"{Login}; satisfy: any; allowlist-source-range: 127.0.0.1"),
            Site("far", $"{Login}; satisfy: any; denylist-source-range: 192.0.2.1"),
            Site("foreign", "auth-type: basic; auth-secret: other/users"), Site("digest", "auth-type: digest; auth-secret: users"));
        await AssertAnswersAsync("""
            http://in/ => a /
            http://out/ X-Forwarded-For=192.0.2.1 => 403
            http://denied/ => 403
            http://typo/ => 403
            http://both/ => 401
            http://near/ => a /
            http://far/ => 401
            http://foreign/ => 403
            http://digest/ => 403
            """);
        await EventAsync("\"10.1\" is not an IP address");
    }

    [Fact]
    public async Task Paths_are_rewritten()
    {
        await StartAsync(Site("shop", "rewrite-target: /$2", "ImplementationSpecific '/app(/|$)(?!no)(.*)' a", "Prefix '/(' a"),
            Ingress("longer", Rule("shop", "Prefix /app/has/a/much/longer/path b")), Site("same", "rewrite-target: /"),
            Site("query", "rewrite-target: '/i?p=$1'", "Prefix '/(.*)' a"), Site("variable", "rewrite-target: /$host"),
            Site("away", "rewrite-target: 'https://new.test/$1'", "Prefix '/(.*)' a"), Site("root", "app-root: /app", "Prefix /app a"));
        await AssertAnswersAsync("""
            http://shop/app => a /
            http://shop/APP/x%20y?z=1 => a /x%20y?z=1
            http://shop/apple => 404
            http://shop/app/no => 404
            http://shop/app/has/a/much/longer/path => b /app/has/a/much/longer/path
            http://same/x => a /x
            http://query/x?y=1 => a /i?p=x&y=1
            http://away/x => 302 https://new.test/x
            http://root/ => 302 /app
            http://variable/ => 403
            """);
        await EventAsync("path /( is not a valid regular expression");
        await EventAsync("rewrite-target must have no variables");
    }

    [Fact]
    public async Task HTTP_is_redirected_on_request()
    {
        await StartAsync(Site("forced", "force-ssl-redirect: 'true'"), Site("plain", "ssl-redirect: 'true'"),
            Site("secure", "ssl-redirect: 'true'") + "\n  tls: [{hosts: [secure]}]");
        await AssertAnswersAsync("""
            http://forced/x?y=1 X-Forwarded-Proto=https => 308 https://forced/x?y=1
            https://forced/x => a /x
            http://forced/.well-known/acme-challenge/1 => a /.well-known/acme-challenge/1
            http://plain/ => a /
            http://secure/ => 308 https://secure/
            """);
    }

    [Fact]
    public async Task The_protocol_and_the_host_of_the_backend_can_be_chosen()
    {
        await StartAsync(Site("one", "backend-protocol: HTTPS; upstream-vhost: inner; x-forwarded-prefix: /p", "Prefix / tls"),
            Site("two", "backend-protocol: grpc", "Prefix / h2"), Site("three", "backend-protocol: GRPCS", "Prefix / tls"),
            Site("verified", "backend-protocol: HTTPS; proxy-ssl-verify: 'on'", "Prefix / tls"));
        await AssertAnswersAsync("http://one/ => tls /\nhttp://two/ => h2 /\nhttp://three/ => tls /\nhttp://verified/ => 403");
        using var response = await SendAsync("http://one/");
        Assert.Equal(("inner", "/p"), (HeaderOf(response, "seen-Host"), HeaderOf(response, "seen-X-Forwarded-Prefix")));
    }

    private static string Site(string host, string annotations, params string[] paths) =>
        Nginx(annotations, Ingress(host, Rule(host, paths is [] ? ["Prefix / a"] : paths)));

    private static string Users(string key, string text) => $"kind: Secret\nmetadata: {{name: users}}\ndata: {{{key}: {Base64(text)}}}";

    private async Task<HttpStatusCode> LogInAsync(string credentials)
    {
        using var client = new HttpClient(NewHandler()) { DefaultRequestHeaders = { Authorization = new("Basic", Base64(credentials)) } };
        using var response = await client.GetAsync("http://shop/");
        Assert.Equal("", HeaderOf(response, "seen-Authorization"));
        return response.StatusCode;
    }
}
