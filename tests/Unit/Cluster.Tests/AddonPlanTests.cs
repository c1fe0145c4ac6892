using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Cluster.Tests;

public sealed class AddonPlanTests
{
    private const string OurImage = "docker.io/library/mk-addons:1";
    private static readonly AddonRivals None = new([], [], [], []);

    [Theory]
    [InlineData("other", "mk-metrics", "{annotations: {kubectl.kubernetes.io/last-applied-configuration: x}}", false)]
    [InlineData("other", "mk-metrics", "{annotations: {meta.helm.sh/release-name: x}}", false)]
    [InlineData("other", "mk-metrics", "{managedFields: [{manager: mk, operation: Apply}, {manager: kubectl, operation: Apply}]}", false)]
    [InlineData("other", "mk-metrics", "{managedFields: [{manager: kubectl-create, operation: Update}]}", false)]
    [InlineData("other", "--cert-dir=/tmp", "{managedFields: [{manager: mk, operation: Apply}]}", false)]
    [InlineData("typo", "mk-metrics", "{managedFields: [{manager: mk, operation: Apply}, {manager: set, operation: Update}]}", true)]
    [InlineData(OurImage, "mk-metrics", "{managedFields: [{manager: kubectl, operation: Apply}]}", true)]
    public void A_workload_is_restored_or_removed_unless_the_user_has_taken_it_over(string image, string argument, string meta, bool isOurs)
    {
        var objects = Installed("metrics");
        var live = objects[^1].Live!;
        var container = live["spec"]!["template"]!["spec"]!["containers"]![0]!;
        (live["metadata"], container["image"], container["args"]![0]) = (Yaml(meta), image, argument);

        var plan = AddonPlan.Of(objects, None, isDisabled: false);

        Assert.Equal((isOurs, isOurs), (plan.IsOurs, plan.Notice is null));
        Assert.Equal(isOurs ? objects : [], plan.Apply);
        Assert.Empty(plan.Delete);
        Assert.Equal(isOurs ? objects.Count : 0, AddonPlan.Of(objects, None, isDisabled: true).Delete.Count);
    }

    [Theory]
    [InlineData(0, false, false)]
    [InlineData(1, false, true)]
    [InlineData(0, true, true)]
    public void Our_pods_go_and_the_Service_stays_when_another_workload_serves_it(int ready, bool isDisabled, bool isRemoved)
    {
        var objects = Installed("dns");
        var coreDns = Read<Deployment>("{metadata: {name: coredns}, spec: {template: {metadata: {labels: {k8s-app: kube-dns}}}}}");
        Deployment[] all = [ApiJson.FromDocument<Deployment>(objects[^1].Live!), coreDns with { Status = new() { ReadyReplicas = ready } }];

        var plan = AddonPlan.Of(objects, None with { Deployments = all }, isDisabled);

        Assert.False(plan.IsOurs);
        Assert.Equal([objects[^1]], isRemoved ? plan.Delete : plan.Apply);
        Assert.Empty(isRemoved ? plan.Apply : plan.Delete);
    }

    [Fact]
    public void Our_pods_make_room_for_pods_that_cannot_share_a_node_with_them()
    {
        var pending = Read<Deployment>("""
            metadata: {name: coredns}
            spec:
              template:
                metadata: {labels: {k8s-app: kube-dns}}
                spec: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: node}]}}}
            """);
        Assert.Equal("mk-dns", Assert.Single(AddonPlan.Of(Installed("dns"), None with { Deployments = [pending] }, false).Delete).Name);
    }

    [Fact]
    public void Another_Service_can_have_the_address_of_DNS()
    {
        var rivals = None with { Services = [Read<Service>("{metadata: {name: mine}, spec: {clusterIP: 10.96.0.10}}")] };
        Assert.Contains("Service mine", AddonPlan.Of(Installed("dns"), rivals, false).Notice, StringComparison.Ordinal);
    }

    [Fact]
    public void An_APIService_that_leads_elsewhere_is_left_alone()
    {
        var objects = Installed("metrics");
        objects.Single(o => o.Kind == "APIService").Live!["spec"]!["service"]!["namespace"] = "monitoring";
        Assert.Empty(AddonPlan.Of(objects, None, isDisabled: false).Apply);
    }

    [Fact]
    public void Our_class_does_not_become_a_second_default()
    {
        var mine = Read<StorageClass>("{metadata: {name: mine, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}}");
        var plan = AddonPlan.Of(Installed("storage").ConvertAll(o => o with { Live = null }), None with { Classes = [mine] }, false);
        Assert.Empty(plan.Apply.Single(o => o.Name == "standard").Manifest["metadata"]!["annotations"]!.AsObject());
    }

    [Fact]
    public void Disabling_keeps_an_object_of_the_user_that_has_the_name_of_ours()
    {
        var objects = Installed("storage");
        objects[0].Live!["metadata"] = Yaml("{name: standard, managedFields: [{manager: kubectl-create, operation: Update}]}");
        Assert.Equal([objects[0]], objects.Except(AddonPlan.Of(objects, None, isDisabled: true).Delete));
    }

    private static List<AddonObject> Installed(string addon) =>
        [.. AddonManifest.Read(addon, new(OurImage, "/net", []), "/data").Select(m => new AddonObject(m, "", m.DeepClone().AsObject()))];

    private static JsonNode Yaml(string text) => YamlDocuments.Parse("---\n" + text).Single();

    private static T Read<T>(string text) => ApiJson.FromDocument<T>(Yaml(text));
}
