using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Controllers.Gateways;
using static MiniKube.Gateway.Tests.World.Manifests;
using GatewayClass = MiniKube.Machinery.Controllers.Gateways.GatewayClass;

namespace MiniKube.Gateway.Tests;

public sealed partial class GatewayPlanTests
{
    [Theory]
    [InlineData(20000, "Accepted=True Programmed=True")]
    [InlineData(443, "Accepted=True Programmed=False")]
    public void A_Gateway_with_its_own_Service_is_served_on_that_target_port_unless_it_is_taken(int target, string summary)
    {
        var name = GatewayServices.NameOf(new() { Metadata = new() { Namespace = "default", Name = "second" } });
        var objects = Parse(GatewayWith(Http), Object("Gateway", "second", $"gatewayClassName: mk\nlisteners: [{Http}]"),
            Balancer("kube-system/" + name, $"port: 80, targetPort: {target}", "192.0.2.8"));
        var shared = objects.OfType<Service>().Single(s => s.Name == "mk-gateway");
        var annotations = new Dictionary<string, string> { [GatewayServices.SharedByKey] = objects[0].Uid };

        var plan = Plan([.. objects, shared with { Metadata = shared.Metadata! with { Annotations = annotations } }]);

        Assert.Equal(["192.0.2.7 Accepted=True Programmed=True", "192.0.2.8 " + summary],
            plan.Updates.Values.OfType<GatewayObject>().Select(g => $"{g.Status!.Addresses[0].Value} {Summary(g.Status.Conditions)}"));
        Assert.Equal(target == 443 ? null : 80, plan.Ports[target].PublicPort);
    }

    [Theory]
    [InlineData(80, false)]
    [InlineData(8081, true)]
    public void An_address_is_not_published_if_a_load_balancer_has_its_port(int port, bool isPublished)
    {
        var plan = Plan(Parse(Ingress("web", Rule("", "Prefix / a")), Balancer("traefik", $"port: {port}", "192.0.2.7")));
        Assert.Equal(isPublished, plan.Updates.Values.OfType<Ingress>().Any());
        Assert.Equal(!isPublished, plan.Warnings.Exists(w => w.Problem.Message.Contains("default/traefik", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("HTTPRouteRequestMirror", "filters: [{type: RequestMirror, requestMirror: {backendRef: {name: a, port: 80}}}]")]
    [InlineData("HTTPRouteCORS", "filters: [{type: CORS, cors: {}}]")]
    [InlineData("HTTPRouteExternalAuth", "filters: [{type: ExternalAuth}]")]
    [InlineData("HTTPRouteRetry", "retry: {attempts: 2}")]
    [InlineData("HTTPRouteNamedRouteRule", "name: first")]
    [InlineData("HTTPRouteBackendTimeout", "timeouts: {backendRequest: 1s}")]
    [InlineData("HTTPRoute308RedirectStatusCode", "filters: [{type: RequestRedirect, requestRedirect: {statusCode: 308}}]")]
    [InlineData("HTTPRouteBackendURLRewrite", "backendRefs: [{name: a, port: 80, filters: [{type: URLRewrite, urlRewrite: {}}]}]")]
    public void The_class_lists_a_feature_exactly_if_a_route_may_use_it(string feature, string rule)
    {
        var plan = Plan(Parse(GatewayWith(Http), Route("web", "- " + rule)));
        var isAccepted = Updated<Addons.Gateway.Planning.RouteObject>(plan).Status!.Parents.Single().Conditions[0].Status == "True";
        Assert.Equal(isAccepted, Updated<GatewayClass>(plan).Status!.SupportedFeatures!.Any(f => f.Name == feature));
    }

    private static string Balancer(string key, string port, string address) =>
        Object("Service", key, $"type: LoadBalancer\nports: [{{{port}}}]") + $"\nstatus: {{loadBalancer: {{ingress: [ip: {address}]}}}}";
}
