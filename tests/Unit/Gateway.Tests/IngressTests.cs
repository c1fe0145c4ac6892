using MiniKube.Gateway.Tests.World;
using MiniKube.Machinery.Api.Types.Networking;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

public sealed class IngressTests(Backends backends) : GatewayWorld(backends)
{
    [Fact]
    public async Task Paths_match_by_segments_and_the_longest_wins()
    {
        await StartAsync(Ingress("web", Rule("", "Prefix /foo a", "Prefix /foo/bar/ b", "Exact /foo c", "ImplementationSpecific /any c")));
        await AssertAnswersAsync("""
            http://shop.test/foo => c /foo
            http://shop.test/foo/ => a /foo/
            http://shop.test/foo/barn?x=1%202 => a /foo/barn?x=1%202
            http://shop.test/foo/bar => b /foo/bar
            http://shop.test/any/thing => c /any/thing
            http://shop.test/food => 404
            http://shop.test/FOO => 404
            """);
    }

    [Fact]
    public async Task A_backend_gets_the_path_as_it_was_sent_unless_that_has_dot_segments()
    {
        await StartAsync(Ingress("web", Rule("", "Prefix /open a", "Prefix /admin b")));
        await AssertAnswersAsync("""
            http://shop.test/open/../admin => b /admin
            http://shop.test/open/%2e%2E/%61dmin/ => b /admin/
            http://shop.test/open/a%2Fb/%252F => a /open/a%2Fb/%252F
            http://shop.test/%61dmin/%7euser/a%2fb%c3%a9 => b /%61dmin/%7euser/a%2fb%c3%a9
            """);
    }

    [Fact]
    public async Task The_most_specific_host_wins_and_the_default_backend_gets_the_rest()
    {
        await StartAsync(Ingress("web", Rule("*.shop.test", "Prefix / b"), Rule("www.shop.test", "Prefix / a")),
            Ingress("younger", Rule("www.shop.test", "Prefix / c")), Object("Ingress", "rest", "defaultBackend: " + Backend("c")));
        await AssertAnswersAsync("""
            http://www.shop.test/ => a /
            http://x.test/ Host=WWW.shop.test:8080 => a /
            http://api.shop.test/ => b /
            http://two.labels.shop.test/ => c /
            http://shop.test/ => c /
            """);
    }

    [Fact]
    public async Task The_certificate_is_chosen_by_name_and_follows_its_Secret()
    {
        await StartAsync(Secret("one", "first"), Secret("two", "second"), Object("Ingress", "web",
            $"defaultBackend: {Backend("a")}\ntls: [{{hosts: [one.test], secretName: one}}, {{hosts: ['*.two.test'], secretName: two}}]"));
        Assert.Equal("CN=first", await SubjectAsync("one.test"));
        Assert.Equal("CN=second", await SubjectAsync("www.two.test"));
        Assert.Contains("mk-gateway", await SubjectAsync("other.test"), StringComparison.Ordinal);

        await Api.ApplyAsync(Secret("one", "renewed"));
        await EventuallyAsync("CN=renewed", () => SubjectAsync("one.test"));

        async Task<string?> SubjectAsync(string host)
        {
            Assert.Equal("a /", await AskAsync($"https://{host}/"));
            return Subject;
        }
    }

    [Fact]
    public async Task Only_our_class_is_served_and_gets_a_status()
    {
        await StartAsync("{kind: IngressClass, metadata: {name: other}, spec: {controller: example.com/other}}",
            Object("Ingress", "foreign", $"ingressClassName: other\nrules: [{Rule("foreign.test", "Prefix / a")}]"),
            Object("Ingress", "ours", $"ingressClassName: mk\nrules: [{Rule("ours.test", "Prefix / b")}]"));
        await AssertAnswersAsync("http://foreign.test/ => 404\nhttp://ours.test/ => b /");
        await Api.UntilAsync(() => AddressesOf("ours") == "192.0.2.7", "the address");
        Assert.DoesNotContain(Api.Writes, write => write.Contains("ingresses/foreign", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Without_a_load_balancer_the_status_has_the_nodes_whose_pod_is_ready()
    {
        const string Pods = """
            kind: EndpointSlice
            metadata: {name: mk-gateway, namespace: kube-system, labels: {kubernetes.io/service-name: mk-gateway}}
            endpoints: [{addresses: [192.0.2.101], nodeName: m1}, {addresses: [192.0.2.102], nodeName: m2, conditions: {ready: true}}]
            """;
        await StartAsync(Object("Service", "kube-system/mk-gateway", "type: ClusterIP"), Pods, Ingress("web", Rule("", "Prefix / a")),
            "{kind: Node, metadata: {name: m1}, status: {addresses: [{type: InternalIP, address: 192.0.2.1}]}}",
            "{kind: Node, metadata: {name: m2}, status: {addresses: [{type: InternalIP, address: 192.0.2.2}]}}");
        await Api.UntilAsync(() => AddressesOf("web") == "192.0.2.1 192.0.2.2", "both nodes");

        await Api.ApplyAsync(Pods.Replace("ready: true", "ready: false", StringComparison.Ordinal));
        await Api.UntilAsync(() => AddressesOf("web") == "192.0.2.1", "one node");
    }

    [Fact]
    public async Task The_address_is_published_only_once_a_pod_is_ready()
    {
        await StartAsync(Addon.Replace("ready: true", "ready: false", StringComparison.Ordinal), Ingress("web", Rule("", "Prefix / a")));
        await Api.UntilAsync(() => Api.All("leases").Count == 1, "the Lease");
        await Api.ApplyAsync(Ingress("later", Rule("later.test", "Prefix / c")));
        await EventuallyAsync("c /", () => AskAsync("http://later.test/"));
        Assert.Equal("", AddressesOf("web"));

        await Api.ApplyAsync(Addon);
        await Api.UntilAsync(() => AddressesOf("web") == "192.0.2.7", "the address");
    }

    [Fact]
    public async Task A_Secret_that_cannot_be_read_is_reported_and_does_not_block_the_routes()
    {
        Api.Unlistable = "secrets";
        await StartAsync(Object("Ingress", "web", $"defaultBackend: {Backend("a")}\ntls: [{{secretName: one}}]"));
        Assert.Equal("a /", await AskAsync("http://shop.test/"));
        await Api.UntilAsync(() => Api.All("events").Count > 0, "an event");
        Assert.Equal("Secret default/one cannot be read yet", (string?)Api.All("events")[0]["message"]);
    }

    [Fact]
    public async Task What_cannot_be_honored_is_named_in_events()
    {
        await StartAsync("{kind: Secret, metadata: {name: broken}, data: {tls.crt: eA==}}", $$"""
            kind: Ingress
            metadata: {name: web, annotations: {nginx.ingress.kubernetes.io/limit-rps: '5'} }
            spec: {tls: [{secretName: broken}], rules: [{{Rule("", "Prefix / absent")}}]}
            """);
        Assert.Equal("503", await AskAsync("http://shop.test/"));
        await Api.UntilAsync(() => Api.All("events").Count == 3, "three events");
        Assert.Equal(
        [
            "Secret default/broken must have a certificate in tls.crt and its RSA or ECDSA key in tls.key, both as PEM",
            "Service default/absent not found",
            "unsupported annotation: nginx.ingress.kubernetes.io/limit-rps",
        ], Api.All("events").Select(e => (string?)e["message"]).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Routes_follow_Ingresses_and_endpoints()
    {
        await StartAsync(Ingress("web", Rule("", "Prefix / a")));
        await Api.ApplyAsync(Service("a", [Backends.Ports["b"]]));
        await EventuallyAsync("b /", () => AskAsync("http://shop.test/"));
        await Api.DeleteAsync("EndpointSlice", "default", "a-0");
        await EventuallyAsync("503", () => AskAsync("http://shop.test/"));
        await Api.DeleteAsync("Ingress", "default", "web");
        await EventuallyAsync("404", () => AskAsync("http://shop.test/"));
    }

    private string AddressesOf(string name) => string.Join(' ',
        All<Ingress>("ingresses").Single(i => i.Metadata!.Name == name).Status?.LoadBalancer?.Ingress?.Select(i => i.Ip) ?? []);
}
