using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers;

/// <summary>All controllers together, through real clients and informers.</summary>
public sealed class ControllerFlowTests
{
    private static Deployment Web(int replicas = 3, string image = "v1")
    {
        var web = Deployment(replicas, image);
        return web with { Metadata = new ObjectMeta { Namespace = "default", Name = "web" } };
    }

    private static string Text(JsonNode? node) => node?.GetValue<string>() ?? "";

    private static int Number(JsonNode? node) => node?.GetValue<int>() ?? 0;

    [Fact]
    public async Task DeploymentRollsOutIsReachableRollsBackAndGoesWithAllItOwns()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(FirstNode);
        await world.CreateAsync(
            new Service
            {
                Metadata = new ObjectMeta { Namespace = "default", Name = "web" },
                Spec = new ServiceSpec { Selector = App, Ports = [new ServicePort { Name = "http", Port = 80, TargetPort = 8080 }] },
            });
        await world.CreateAsync(Web());
        await Complete(3, "v1");
        await world.Api.UntilAsync(() => world.Api.All("endpointslices").Sum(s => (s["endpoints"] as JsonArray)?.Count ?? 0) == 3,
            "three endpoints");
        await world.Api.UntilAsync(() => world.All<Endpoints>().Any(e => e.Subsets is [{ Addresses.Count: 3 }, ..]),
            "an Endpoints object with three addresses");

        await Patch("""{"spec":{"template":{"spec":{"containers":[{"name":"c","image":"v2"}]}}}}""");
        await Complete(3, "v2");
        Assert.Equal(["1", "2"],
            world.Api.All("replicasets")
                .Select(s => Text(s["metadata"]!["annotations"]!["deployment.kubernetes.io/revision"]))
                .Order(StringComparer.Ordinal));

        await Patch("""{"spec":{"template":{"spec":{"containers":[{"name":"c","image":"v1"}]}}}}""");
        await Complete(3, "v1");
        await Patch("""{"spec":{"replicas":5}}""");
        await Complete(5, "v1");
        await world.Api.UntilAsync(
            () => world.Api.All("events").Any(
                e => Text(e["reason"]) == "ScalingReplicaSet" && Text(e["message"]).Contains("from 0 to 3", StringComparison.Ordinal)),
                "an event of the scaling");

        await world.Client.Resource<Deployment>().DeleteAsync("default", "web", new DeleteOptions { PropagationPolicy = "Background" },
            CancellationToken.None);
        await world.Api.UntilAsync(() => world.Api.All("replicasets").Count == 0 && world.Pods.Count == 0,
            "garbage collection of sets and pods");
        await world.Client.Resource<Service>().DeleteAsync("default", "web", null, CancellationToken.None);
        await world.Api.UntilAsync(() => world.Api.All("endpointslices").Count == 0 && world.Api.All("endpoints").Count == 0,
            "garbage collection of endpoints");

        Task Patch(string patch) =>
            world.Client.Resource<Deployment>().PatchAsync("default", "web", PatchKind.StrategicMerge,
                System.Text.Encoding.UTF8.GetBytes(patch), null, CancellationToken.None);

        Task Complete(int replicas, string image) => world.Api.UntilAsync(
            () => world.Api.All("deployments").Any(
                d => Number(d["status"]?["availableReplicas"]) == replicas && Number(d["status"]?["updatedReplicas"]) == replicas
                    && Number(d["status"]?["replicas"]) == replicas
                        && d["status"]!["observedGeneration"]!.GetValue<long>() == d["metadata"]!["generation"]!.GetValue<long>())
                && world.Pods.Count == replicas && world.Pods.All(p => Text(p["spec"]!["containers"]![0]!["image"]) == image),
            $"{replicas} pods of {image}");
    }

    [Fact]
    public async Task DeletedPodIsReplacedAndAnOrphanIsAdopted()
    {
        await using var world = new ControllerWorld();
        var set = ReplicaSet(2);
        await world.CreateAsync(set with { Metadata = new ObjectMeta { Namespace = "default", Name = "web" } });
        await world.Api.UntilAsync(() => world.Pods.Count == 2, "two pods");
        var first = Text(world.Pods[0]["metadata"]!["name"]);
        await world.Client.Resource<Pod>().DeleteAsync("default", first, null, CancellationToken.None);
        await world.Api.UntilAsync(() => world.Pods.Count == 2 && world.Pods.All(p => Text(p["metadata"]!["name"]) != first),
            "a replacement");
        await world.CreateAsync(
            new Pod
            {
                Metadata = new ObjectMeta { Namespace = "default", Name = "stray", Labels = App },
                Spec = new PodSpec { Containers = [new Container { Name = "c" }] },
            });
        await world.Api.UntilAsync(() => world.Pods.Count == 2, "one of three given up");
        await world.Api.UntilAsync(() => world.Pods.All(p => p["metadata"]!["ownerReferences"] is JsonArray { Count: 1 }),
            "all pods owned");
    }

    [Fact]
    public async Task AQuotaShowsWhatIsUsedAlsoAfterADeletion()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(
            new ResourceQuota
            {
                Metadata = new ObjectMeta { Namespace = "default", Name = "q" },
                Spec = new ResourceQuotaSpec
                {
                    Hard = new Dictionary<string, Quantity>
                    {
                        ["pods"] = new("5"),
                        ["secrets"] = new("5"),
                        ["count/replicasets.apps"] = new("5"),
                    },
                },
            });
        var set = ReplicaSet(2);
        await world.CreateAsync(set with { Metadata = new ObjectMeta { Namespace = "default", Name = "web" } });
        await world.CreateAsync(new Secret { Metadata = new ObjectMeta { Namespace = "default", Name = "s" } });
        await Used("""{"pods":"2","secrets":"1","count/replicasets.apps":"1"}""");
        await world.Client.Resource<Secret>().DeleteAsync("default", "s", null, CancellationToken.None);
        await world.Client.Resource<ReplicaSet>().DeleteAsync("default", "web", null, CancellationToken.None);
        await Used("""{"pods":"0","secrets":"0","count/replicasets.apps":"0"}""");

        Task Used(string used) => world.Api.UntilAsync(
            () => JsonNode.DeepEquals(world.Api.All("resourcequotas")[0]["status"]?["used"], JsonNode.Parse(used)), used);
    }

    [Fact]
    public async Task AReplicationControllerKeepsItsPodsAsAReplicaSetDoes()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(
            new Pod
            {
                Metadata = new ObjectMeta { Namespace = "default", Name = "stray", Labels = App },
                Spec = new PodSpec { Containers = [new Container { Name = "c" }] },
            });
        await world.UntilCachedAsync<Pod>(_ => true);
        await world.CreateAsync(
            new ReplicationController
            {
                Metadata = new ObjectMeta { Namespace = "default", Name = "web" },
                Spec = new ReplicationControllerSpec { Replicas = 2, Selector = App, Template = Template("v1") },
            });
        await world.Api.UntilAsync(
            () => world.Pods.Count == 2
                && world.Pods.All(p => Text(p["metadata"]!["ownerReferences"]?[0]?["kind"]) == "ReplicationController"),
                "the pod adopted and one more");
        await world.Api.UntilAsync(() => Number(world.Api.All("replicationcontrollers")[0]["status"]?["availableReplicas"]) == 2,
            "the status");
        await world.Client.Resource<Pod>().PatchAsync("default", "stray", PatchKind.Merge,
            """{"metadata":{"labels":{"app":"other"}}}"""u8.ToArray(), null, CancellationToken.None);
        await world.Api.UntilAsync(
            () => world.Pods.Count == 3 && world.Pods.Count(p => p["metadata"]!["ownerReferences"] is JsonArray { Count: 1 }) == 2,
            "the pod released and replaced");
    }

    [Fact]
    public async Task OrphanPropagationKeepsDependentsAndForegroundWaitsForThem()
    {
        await using var world = new ControllerWorld();
        var set = ReplicaSet(2);
        await world.CreateAsync(set with { Metadata = new ObjectMeta { Namespace = "default", Name = "web" } });
        await world.Api.UntilAsync(() => world.Pods.Count == 2, "two pods");
        await world.UntilCollectorHasSeenPodsAsync();
        await world.Client.Resource<ReplicaSet>().DeleteAsync("default", "web", new DeleteOptions { PropagationPolicy = "Orphan" },
            CancellationToken.None);
        await world.Api.UntilAsync(() => world.Api.All("replicasets").Count == 0, "the set gone");
        Assert.Equal(2, world.Pods.Count);
        Assert.All(world.Pods, p => Assert.True(p["metadata"]!["ownerReferences"] is null or JsonArray { Count: 0 }));

        await world.CreateAsync(Web(2));
        await world.Api.UntilAsync(
            () => world.Pods.Count(p => p["metadata"]!["ownerReferences"] is JsonArray { Count: 1 }) == 2
                && world.Api.All("replicasets").Count == 1, "a deployment with pods");
        await world.UntilCollectorHasSeenAsync(m => ReplicaSet(0) with { Metadata = m });
        var dependent = world.All<ReplicaSet>().Single();
        await world.Client.Resource<Deployment>().DeleteAsync("default", "web", new DeleteOptions { PropagationPolicy = "Foreground" },
            CancellationToken.None);
        await world.Api.UntilAsync(() => world.Api.All("deployments").Count == 0, "the deployment gone");
        Assert.DoesNotContain(world.All<ReplicaSet>(), s => s.Uid == dependent.Uid);
        // A controller that has not seen the deletion yet may have created another one.
        await world.Api.UntilAsync(() => world.All<ReplicaSet>().Count == 0, "no set");
    }

    [Fact]
    public async Task AMadeUpOwnerDoesNotOrphanTheDependentsOfAnother()
    {
        await using var world = new ControllerWorld();
        var owner = await world.CreateAsync(new ConfigMap { Metadata = new ObjectMeta { Namespace = "default", Name = "owner" } });
        await world.CreateAsync(OwnedBy(owner.Uid, "dependent"));
        await world.CreateAsync(OwnedBy("orphan/" + owner.Uid, "intruder"));
        await world.Api.UntilAsync(() => world.Api.All("configmaps").Count == 2, "the object with the made-up owner collected");
        var dependent = world.Api.All("configmaps").Single(c => Text(c["metadata"]!["name"]) == "dependent");
        Assert.Equal(owner.Uid, Text(dependent["metadata"]!["ownerReferences"]![0]!["uid"]));

        static ConfigMap OwnedBy(string uid, string name) => new()
        {
            Metadata = new ObjectMeta
            {
                Namespace = "default",
                Name = name,
                OwnerReferences = [new OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "owner", Uid = uid }],
            },
        };
    }

    [Fact]
    public async Task NamespaceGetsItsAccountAndCertificateAndGoesWithItsContent()
    {
        var ca = Path.GetTempFileName();
        await File.WriteAllTextAsync(ca, "PEM");
        await using var world = new ControllerWorld(new ControllerManagerOptions { RootCaFile = ca });
        await world.CreateNamespaceAsync("team");
        await world.Api.UntilAsync(
            () => world.Api.All("serviceaccounts").Count == 1 && world.Api.All("configmaps").Any(c => Text(c["data"]!["ca.crt"]) == "PEM"),
            "default account and root CA");
        await world.CreateAsync(Web() with { Metadata = new ObjectMeta { Namespace = "team", Name = "web" } });
        await world.Api.UntilAsync(() => world.Pods.Count == 3, "three pods");
        await world.Client.Resource<Namespace>().DeleteAsync(null, "team", null, CancellationToken.None);
        await world.Api.UntilAsync(() => world.Api.All("namespaces").Count == 0, "the namespace gone");
        Assert.Empty(world.Pods);
        Assert.Empty(world.Api.All("deployments"));
        File.Delete(ca);
    }
}
