using System.Text.Json.Nodes;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.Gateways;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers.Gateways;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ControllerManager.Tests.Controllers.Gateways;

public sealed partial class GatewayAddonFlowTests
{
    private const string OwnClass = "{kind: GatewayClass, metadata: {name: mk}, spec: {controllerName: mk.dev/gateway}}";

    private static readonly ServiceStatus Assigned = new() { LoadBalancer = new() { Ingress = [new() { Ip = "192.0.2.7" }] } };

    [Fact]
    public void Each_Gateway_gets_a_load_balancer_after_the_shared_one_and_keeps_its_target_ports()
    {
        var shared = Assert.Single(PlanServices([], Gateway("one"), Gateway("two")));
        var services = PlanServices([shared with { Status = Assigned }], Gateway("one"), Gateway("two"));
        Assert.Equal(["80:80 443:443", "8080:20000", "8080:20001"], services.Select(PortsOf));
        Assert.All(services, s => Assert.Equal(("LoadBalancer", "Local"), (s.Spec!.Type, s.Spec.ExternalTrafficPolicy)));
        Assert.Equal(["80:80 443:443", "8080:20001"], PlanServices(services, Gateway("two")).Select(PortsOf));
    }

    [Fact]
    public void A_Gateway_of_an_earlier_release_stays_on_the_shared_load_balancer()
    {
        var earlier = GatewayAddonPlan.Service(Parse<PodTemplate>(Template("LoadBalancer", "v1")), "mk-gateway", [(new(8080), 8080)]);
        var served = Gateway("old") with { Status = new() { Addresses = [new() { Value = "192.0.2.7" }] } };
        var upgraded = Assert.Single(PlanServices([earlier with { Status = Assigned }], served));
        Assert.Equal(["80:80 443:443 8080:8080", "8080:20000"],
            PlanServices([upgraded with { Status = Assigned }], Gateway("old"), Gateway("new")).Select(PortsOf));
    }

    [Fact]
    public void A_Gateway_shares_the_load_balancer_if_the_pool_has_no_other_address()
    {
        var shared = PlanServices([], Gateway("one"))[0] with { Status = Assigned };
        var failed = new ServiceStatus { Conditions = [new() { Type = "LoadBalancerReady", Status = "False" }] };
        var own = PlanServices([shared], Gateway("one"))[1] with { Status = failed };
        Assert.Equal(["one"], GatewayServices.SharedBy(Assert.Single(PlanServices([shared, own], Gateway("one")))));
    }

    [Theory]
    [InlineData("IngressClass")]
    [InlineData("PodTemplate")]
    [InlineData("DaemonSet")]
    public async Task An_Ingress_that_is_no_longer_served_loses_our_address_but_not_that_of_another_controller(string cause)
    {
        await using var world = await StartAsync("HostPort");
        foreach (var manager in (string[])["another", "mk-gateway"])
        {
            await world.Api.ApplyAsync($"kind: Ingress\n{WrittenBy(manager)}\nspec: {{ingressClassName: mk}}\n"
                + "status: {loadBalancer: {ingress: [{ip: 192.0.2.7}]}}");
        }

        await world.Api.UntilAsync(() => ContainerOf(world) is not null, "the DaemonSet");
        await using var client = world.Api.Client("test");
        var scaledAway = world.All<DaemonSet>().Single() with { Status = new() { ObservedGeneration = 1 } };
        await (cause switch
        {
            "IngressClass" => world.Api.DeleteAsync(cause, null, "mk"),
            "PodTemplate" => world.Api.DeleteAsync(cause, "kube-system", "mk-gateway"),
            _ => client.Resource<DaemonSet>().UpdateStatusAsync(scaledAway, CancellationToken.None),
        });

        await world.Api.UntilAsync(() => world.All<Ingress>()[1].Status?.LoadBalancer?.Ingress is null, "the empty status");
        Assert.Single(world.All<Ingress>()[0].Status!.LoadBalancer!.Ingress!);
    }

    [Fact]
    public async Task Gateways_and_routes_lose_our_status_with_their_class()
    {
        await using var world = await StartAsync("HostPort");
        foreach (var type in new[] { GatewayApi.Classes, GatewayApi.Gateways, GatewayApi.HttpRoutes }) await world.Api.DefineAsync(type);
        await world.Api.ApplyAsync($$"""
            {{OwnClass}}
            ---
            kind: Gateway
            {{WrittenBy("mk-gateway")}}
            spec: {gatewayClassName: mk}
            status: {addresses: [{value: 192.0.2.7}]}
            ---
            kind: HTTPRoute
            metadata: {name: web}
            status: {parents: [{controllerName: mk.dev/gateway}, {controllerName: example.com/other, parentRef: {name: far} }]}
            """);
        await world.Api.UntilAsync(() => ContainerOf(world) is not null, "the DaemonSet");

        await world.Api.DeleteAsync("GatewayClass", null, "mk");

        await world.Api.UntilAsync(() => Parents().Count == 1, "the status of the route");
        Assert.Equal("far", (string?)Parents()[0]!["parentRef"]!["name"]);
        var status = ApiJson.FromDocument<GatewayObject>(world.Api.All("gateways")[0]).Status!;
        Assert.Empty(status.Addresses);
        Assert.Equal(["Unknown", "Unknown"], status.Conditions.Select(c => c.Status));

        JsonArray Parents() => world.Api.All("httproutes")[0]["status"]!["parents"]!.AsArray();
    }

    [Fact]
    public async Task An_Ingress_whose_class_does_not_exist_is_told_so()
    {
        await using var world = await StartAsync("HostPort");
        await world.Api.ApplyAsync("{kind: Ingress, metadata: {name: old}, spec: {ingressClassName: traefik}}");
        await world.Api.UntilAsync(() => world.Api.All("events").Count > 0, "an event");
        Assert.StartsWith("IngressClass \"traefik\" does not exist", (string?)world.Api.All("events")[0]["message"],
            StringComparison.Ordinal);
    }

    private static string WrittenBy(string manager) =>
        $"metadata: {{name: {manager}, managedFields: [{{manager: {manager}, subresource: status}}]}}";

    private static T Parse<T>(string yaml)
        where T : class => ApiJson.FromDocument<T>(YamlDocuments.Parse(yaml)[0]);

    private static GatewayObject Gateway(string name) => new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = name, Uid = name },
        Spec = new() { GatewayClassName = "mk", Listeners = [new() { Port = 8080, Protocol = "HTTP" }] },
    };

    private static string PortsOf(Service service) => string.Join(' ', service.Spec!.Ports!.Select(p => $"{p.Port}:{p.TargetPort}"));

    private static List<Service> PlanServices(List<Service> existing, params GatewayObject[] gateways)
    {
        var cache = new ObjectCache<Service>();
        foreach (var service in existing) cache.Set(service);
        return GatewayServicePlan.For(Parse<PodTemplate>(Template("LoadBalancer", "v1")),
            new GatewayDemand([], [], [Parse<GatewayClass>(OwnClass)], gateways, []), cache);
    }
}
