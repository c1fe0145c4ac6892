using MiniKube.Addons.Gateway.Planning;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Gateway.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers.Gateways;
using MiniKube.Machinery.Formats.Yaml;
using static MiniKube.Gateway.Tests.World.Manifests;
using GatewayClass = MiniKube.Machinery.Controllers.Gateways.GatewayClass;

namespace MiniKube.Gateway.Tests;

public sealed partial class GatewayPlanTests
{
    private const string ToA = "- backendRefs: [{name: a, port: 80}]";

    [Fact]
    public void Valid_objects_are_accepted_and_written_only_once()
    {
        var objects = Parse(GatewayWith(Http), Route("web", ToA), Ingress("web", Rule("", "Prefix / a")));
        var plan = Plan(objects);
        var gateway = Updated<GatewayObject>(plan).Status!;
        Assert.Equal("Accepted=True", Summary(Updated<GatewayClass>(plan).Status!.Conditions));
        Assert.Equal("Accepted=True Programmed=True", Summary(gateway.Conditions));
        Assert.Equal("Accepted=True Conflicted=False ResolvedRefs=True Programmed=True", Summary(gateway.Listeners[0].Conditions));
        Assert.Equal(("192.0.2.7", 1), (gateway.Addresses.Single().Value, gateway.Listeners[0].AttachedRoutes));
        Assert.Equal("Accepted=True ResolvedRefs=True", Summary(Updated<RouteObject>(plan).Status!.Parents.Single().Conditions));

        Assert.Empty(Plan([.. objects.Select(o => plan.Updates.GetValueOrDefault(o.Uid) ?? o)], DateTimeOffset.UtcNow).Updates);
    }

    [Fact]
    public void Objects_of_other_classes_are_left_alone()
    {
        var plan = Plan(Parse("{kind: GatewayClass, metadata: {name: other}, spec: {controllerName: example.com/other}}", Route("web", ToA),
            Object("Gateway", "main", "gatewayClassName: other\nlisteners: [{name: http, port: 8080, protocol: HTTP}]")));
        Assert.Equal("mk", Assert.Single(plan.Updates.Values).Name);
        Assert.Equal([80, 443], plan.Ports.Keys);
    }

    [Fact]
    public void A_route_keeps_the_status_of_other_controllers_and_loses_ours_with_its_Gateway()
    {
        var plan = Plan(Parse(Route("web", ToA) + """

            status:
              parents:
              - {parentRef: {name: main}, controllerName: mk.dev/gateway}
              - {parentRef: {name: far}, controllerName: example.com/other}
            """));
        Assert.Equal("example.com/other", Assert.Single(Updated<RouteObject>(plan).Status!.Parents).ControllerName);
    }

    [Theory]
    [InlineData("{filters: [{type: ExternalAuth}]}", "Accepted UnsupportedValue", "unsupported filter: ExternalAuth")]
    [InlineData("{retry: {budget: 2}}", "Accepted UnsupportedValue", "rules[0]: unsupported field: budget")]
    [InlineData("{sessionPersistence: {}}, {}", "PartiallyInvalid UnsupportedValue", "Dropped Rule: rules[0]: unsupported field: session")]
    [InlineData("{matches: [{path: {type: RegularExpression, value: '('}}]}", "Accepted UnsupportedValue", "rules[0]")]
    [InlineData("{filters: [{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: a, value: \"b\\r\\nc: d\"}]}}]}",
        "Accepted UnsupportedValue", "header a must be printable ASCII")]
    [InlineData("{filters: [{type: RequestHeaderModifier, requestHeaderModifier: {remove: [Content-Length]}}]}",
        "Accepted UnsupportedValue", "Content-Length")]
    [InlineData("{backendRefs: [{name: absent, port: 80}]}", "ResolvedRefs BackendNotFound", "Service default/absent not found")]
    [InlineData("{backendRefs: [{name: a, port: 81}]}", "ResolvedRefs BackendNotFound", "no TCP port 81")]
    [InlineData("{backendRefs: [{name: a, group: example.com, kind: Bucket}]}", "ResolvedRefs InvalidKind", "example.com/Bucket")]
    public void The_problem_of_a_rule_is_named(string rules, string condition, string message)
    {
        var plan = Plan(Parse(GatewayWith(Http), Route("web", $"  [{rules}]")));
        AssertHas(Updated<RouteObject>(plan).Status!.Parents.Single().Conditions, condition, message);
    }

    [Theory]
    [InlineData("default", "port: 80", "sectionName: absent", "NoMatchingParent")]
    [InlineData("default", "port: 80, hostname: other.test", "port: 80", "NoMatchingListenerHostname")]
    [InlineData("team", "port: 80", "port: 80", "NotAllowedByListeners")]
    [InlineData("team", "port: 80, allowedRoutes: {namespaces: {from: All}}", "sectionName: http", "Accepted")]
    [InlineData("team", "port: 80, allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {a: b}}}}", "port: 80", "Accepted")]
    [InlineData("team", "port: 80, allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {a: c}}}}", "port: 80",
        "NotAllowedByListeners")]
    public void A_route_attaches_only_to_a_listener_that_allows_it(string ns, string listener, string parent, string reason)
    {
        var plan = Plan(Parse("{kind: Namespace, metadata: {name: team, labels: {a: b}}}",
            GatewayWith($"{{name: http, protocol: HTTP, {listener}}}"),
            Object("HTTPRoute", ns + "/web", $"parentRefs: [{{name: main, namespace: default, {parent}}}]\nhostnames: [shop.test]")));
        Assert.Equal(reason, Updated<RouteObject>(plan).Status!.Parents.Single().Conditions[0].Reason);
        Assert.Equal(reason == "Accepted" ? 1 : 0, Updated<GatewayObject>(plan).Status!.Listeners[0].AttachedRoutes);
    }

    [Theory]
    [InlineData("port: 81, protocol: SCTP", "Accepted UnsupportedProtocol", "SCTP")]
    [InlineData("port: 22, protocol: HTTP", "Accepted PortUnavailable", "port 22")]
    [InlineData("port: 81, protocol: HTTPS, tls: {options: {a: b}}", "Accepted UnsupportedValue", "unsupported field: options")]
    [InlineData("port: 81, protocol: HTTPS, tls: {certificateRefs: [{name: a}]}", "ResolvedRefs InvalidCertificateRef", "not found")]
    [InlineData("port: 81, protocol: HTTPS, tls: {certificateRefs: [{name: a, namespace: b}]}", "ResolvedRefs RefNotPermitted", "b/a")]
    public void An_invalid_listener_is_named_and_the_others_are_served(string listener, string condition, string message)
    {
        var plan = Plan(Parse(GatewayWith(Http, $"{{name: bad, {listener}}}")));
        var status = Updated<GatewayObject>(plan).Status!;
        AssertHas(status.Listeners[1].Conditions, condition, message);
        AssertHas(status.Conditions, "Accepted ListenersNotValid", "listener bad");
        Assert.Equal("Accepted=True Programmed=True", Summary(status.Conditions));
        Assert.Equal([80, 443], plan.Ports.Keys);
    }

    [Theory]
    [InlineData("addresses: [{type: Hostname, value: shop.test}]", "Accepted UnsupportedAddress", "type of address: Hostname")]
    [InlineData("infrastructure: {labels: {a: b}}", "Accepted InvalidParameters", "unsupported field: infrastructure")]
    public void An_unsupported_field_of_a_Gateway_is_named(string field, string condition, string message)
    {
        var status = Updated<GatewayObject>(Plan(Parse(GatewayWith(Http) + "\n  " + field))).Status!;
        AssertHas(status.Conditions, condition, message);
        Assert.Equal("Accepted=False Programmed=False", Summary(status.Conditions));
    }

    [Fact]
    public void Of_two_Gateways_with_the_same_port_and_host_name_the_first_is_served()
    {
        var plan = Plan(Parse(GatewayWith(Http), Object("Gateway", "second", $"gatewayClassName: mk\nlisteners: [{Http}]")));
        var gateways = plan.Updates.Values.OfType<GatewayObject>().ToDictionary(g => g.Name, g => g.Status!);
        Assert.Equal("Accepted=True Programmed=True", Summary(gateways["main"].Conditions));
        AssertHas(gateways["second"].Listeners[0].Conditions, "Conflicted HostnameConflict", "listener http of Gateway default/main");
    }

    [Fact]
    public void Weights_are_shares()
    {
        int[] weights = [70, 0, 30];
        var route = new Route(new RequestMatch(TextMatch.PathPrefix("/")), [.. weights.Select(w => new Target(null) { Weight = w })]);
        var counter = new Counter();
        var counts = Enumerable.Range(0, 100).CountBy(_ => route.Choose(counter).Weight).ToDictionary();
        Assert.Equal(new Dictionary<int, int> { [70] = 70, [30] = 30 }, counts);
    }

    private static void AssertHas(IReadOnlyList<Condition> conditions, string typeAndReason, string message) => Assert.Contains(
        message, Assert.Single(conditions, c => $"{c.Type} {c.Reason}" == typeAndReason).Message, StringComparison.Ordinal);

    private static string Summary(IReadOnlyList<Condition> conditions) => string.Join(' ', conditions.Select(c => $"{c.Type}={c.Status}"));

    private static T Updated<T>(GatewayPlan plan) => plan.Updates.Values.OfType<T>().Single();

    private static List<IKubeObject> Parse(params string[] manifests)
    {
        var documents = manifests.Concat([Addon, Manifests.GatewayClass, Service("a", [])]).SelectMany(YamlDocuments.Parse).ToList();
        foreach (var (i, document) in documents.Index())
            (document["metadata"]!["uid"], document["metadata"]!["generation"]) = ($"uid-{i}", 1L);
        return [.. documents.Select(document => (IKubeObject)ApiJson.FromDocument(document, (string?)document["kind"] switch
        {
            "Service" => typeof(Service),
            "EndpointSlice" => typeof(EndpointSlice),
            "Namespace" => typeof(Namespace),
            "Ingress" => typeof(Ingress),
            "IngressClass" => typeof(IngressClass),
            "GatewayClass" => typeof(GatewayClass),
            "Gateway" => typeof(GatewayObject),
            _ => typeof(RouteObject),
        }))];
    }

    private static GatewayPlan Plan(List<IKubeObject> objects, DateTimeOffset? now = null)
    {
        var demand = new GatewayDemand([.. objects.OfType<IngressClass>()], objects.OfType<Ingress>(), objects.OfType<GatewayClass>(),
            objects.OfType<GatewayObject>(), [])
        { FindNamespace = Cache<Namespace>().Get };
        return GatewayPlan.For(new ClusterState(demand, [.. objects.OfType<RouteObject>()], Cache<Service>(),
            demand.Secrets.ToDictionary(s => s, _ => new SecretCertificate(null, "not found")), ["192.0.2.7"],
            now ?? DateTimeOffset.UnixEpoch));

        ObjectCache<T> Cache<T>()
            where T : class, IKubeObject
        {
            var cache = new ObjectCache<T>();
            foreach (var o in objects.OfType<T>()) cache.Set(o);
            return cache;
        }
    }

    private sealed class Counter : Random
    {
        private long _next;

        public override long NextInt64(long maxValue) => _next++ % maxValue;
    }
}
