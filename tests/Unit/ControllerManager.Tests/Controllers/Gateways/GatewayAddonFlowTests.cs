using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.ControllerManager.Tests.Controllers.Gateways;

public sealed partial class GatewayAddonFlowTests
{
    private const string Web = "{kind: Ingress, metadata: {name: web}, spec: {ingressClassName: mk, tls: [{secretName: web}]}}";

    [Fact]
    public async Task The_add_on_runs_only_while_an_Ingress_of_its_class_exists_and_keeps_its_load_balancer()
    {
        await using var world = await StartAsync("LoadBalancer");
        await world.Api.ApplyAsync("{kind: Ingress, metadata: {name: other}, spec: {ingressClassName: other, tls: [{secretName: other}]}}");
        await world.Api.ApplyAsync(Web);
        await world.Api.UntilAsync(() => CountOwned(world) == 4, "the objects of the add-on");
        var service = world.All<Service>().Single().Spec!;
        Assert.Equal(("LoadBalancer", "Local"), (service.Type, service.ExternalTrafficPolicy));
        Assert.Equal([80, 443], service.Ports!.Select(p => p.Port));
        Assert.Equal(("", "default/web"), (HostPorts(world), Secrets(world)));

        var uid = world.All<Service>().Single().Uid;
        await world.Api.DeleteAsync("Ingress", "default", "web");
        await world.Api.UntilAsync(() => CountOwned(world) == 1, "the removal of all but the Service");
        await world.Api.ApplyAsync(Web);
        await world.Api.UntilAsync(() => CountOwned(world) == 4, "their return");
        Assert.Equal(uid, world.All<Service>().Single().Uid);

        await world.Api.DeleteAsync("PodTemplate", "kube-system", "mk-gateway");
        await world.Api.UntilAsync(() => CountOwned(world) == 0, "their removal");
    }

    [Fact]
    public async Task A_Gateway_gets_host_ports_and_only_the_Secrets_that_it_may_use()
    {
        await using var world = await StartAsync("HostPort");
        foreach (var type in new[] { GatewayApi.Classes, GatewayApi.Gateways, GatewayApi.Grants }) await world.Api.DefineAsync(type);
        await world.Api.ApplyAsync("""
            {kind: GatewayClass, metadata: {name: mk}, spec: {controllerName: mk.dev/gateway}}
            ---
            kind: Gateway
            metadata: {name: main}
            spec:
              gatewayClassName: mk
              listeners:
              - {name: ssh, port: 22, protocol: HTTP}
              - {name: https, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: own}, {name: far, namespace: other}]}}
            """);
        await world.Api.UntilAsync(() => HostPorts(world) == "80 443 8443" && Secrets(world) == "default/own", "the ports and a role");
        Assert.Equal("ClusterIP", world.All<Service>().Single().Spec!.Type);

        await world.Api.ApplyAsync("""
            kind: ReferenceGrant
            metadata: {name: grant, namespace: other}
            spec: {from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: default}], to: [{group: "", kind: Secret}]}
            """);
        await world.Api.UntilAsync(() => Secrets(world) == "default/own other/far", "the second role");

        await world.Api.DeleteAsync("CustomResourceDefinition", null, GatewayApi.Classes.GroupResource.ToString());
        await world.Api.UntilAsync(() => CountOwned(world) == 0, "the removal of the add-on");
    }

    [Fact]
    public async Task The_DaemonSet_follows_the_template_and_is_created_again()
    {
        await using var world = await StartAsync("LoadBalancer");
        await world.Api.ApplyAsync(Web + "\n---\n" + Template("LoadBalancer", "v2"));
        await world.Api.UntilAsync(() => ContainerOf(world)?.Image == "v2", "the DaemonSet");
        await world.Api.ApplyAsync(Template("HostPort", "v3"));
        await world.Api.UntilAsync(() => ContainerOf(world)?.Image == "v3" && world.All<Service>() is [{ Spec.Type: "ClusterIP" }],
            "the new template");

        await world.DeleteAsync(world.All<DaemonSet>().Single());
        await world.Api.UntilAsync(() => HostPorts(world) == "80 443", "another DaemonSet");
    }

    [Theory]
    [InlineData("mk", null, null, true)]
    [InlineData("other", null, "mk", false)]
    [InlineData("absent", null, null, false)]
    [InlineData(null, "mk", "other", true)]
    [InlineData(null, "other", null, false)]
    [InlineData(null, null, null, true)]
    [InlineData(null, null, "mk", true)]
    [InlineData(null, null, "other", false)]
    public void An_Ingress_without_a_class_is_ours_unless_another_class_is_the_default(
        string? name, string? annotation, string? defaultClass, bool isOurs)
    {
        var metadata = Annotated("web", "kubernetes.io/ingress.class", annotation);
        var ingress = new Ingress { Metadata = metadata, Spec = new() { IngressClassName = name } };
        IngressClass[] classes = [Class("mk", GatewayDemand.ControllerName), Class("other", "example.com/other")];
        var demand = new GatewayDemand(classes, [ingress], [], [], []);
        Assert.Equal(isOurs, !demand.IsEmpty);

        IngressClass Class(string className, string controller) => new()
        {
            Metadata = Annotated(className, "ingressclass.kubernetes.io/is-default-class", className == defaultClass ? "true" : null),
            Spec = new() { Controller = controller },
        };
    }

    private static ObjectMeta Annotated(string name, string key, string? value) =>
        new() { Name = name, Annotations = value is null ? null : new Dictionary<string, string> { [key] = value } };

    private static string Template(string exposure, string image) => $$"""
        kind: PodTemplate
        metadata: {name: mk-gateway, namespace: kube-system, annotations: {gateway.mk.dev/exposure: {{exposure}} } }
        template: {metadata: {labels: {app: mk-gateway} }, spec: {containers: [{name: gateway, image: {{image}} }]} }
        """;

    private static async Task<ControllerWorld> StartAsync(string exposure)
    {
        var world = new ControllerWorld(new ControllerManagerOptions { Process = new() { Controllers = ["gateway-addon-controller"] } });
        await world.Api.ApplyAsync("{kind: IngressClass, metadata: {name: mk}, spec: {controller: mk.dev/gateway}}");
        await world.Api.ApplyAsync(Template(exposure, "v1"));
        return world;
    }

    private static int CountOwned(ControllerWorld world) =>
        ((string[])["daemonsets", "services", "roles", "rolebindings"]).Sum(plural => world.Api.All(plural).Count);

    private static Container? ContainerOf(ControllerWorld world) =>
        world.All<DaemonSet>().SingleOrDefault()?.Spec!.Template!.Spec!.Containers[0];

    private static string HostPorts(ControllerWorld world) => string.Join(' ', ContainerOf(world)?.Ports?.Select(p => p.HostPort) ?? []);

    private static string Secrets(ControllerWorld world) =>
        string.Join(' ', world.All<Role>().SelectMany(r => r.Rules!.Single().ResourceNames!.Select(name => $"{r.Namespace}/{name}")));
}
