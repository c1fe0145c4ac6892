using System.Text.Json.Nodes;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers;

/// <summary>Whatever owns whatever, and whichever of the controllers' finalizers are on it: what is deleted goes.</summary>
public sealed class TerminationTests
{
    private const string Tracking = "batch.kubernetes.io/job-tracking";

    [Theory]
    [InlineData("a:c b:a c:b")]
    [InlineData("a:a")]
    [InlineData("a:b,c b:a c:b d:a,c e:d")]
    public async Task A_namespace_with_pods_that_own_each_other_in_a_circle_goes(string owned)
    {
        await using var world = new ControllerWorld();
        await world.CreateNamespaceAsync("team");
        var uids = new Dictionary<string, string>();
        string[][] items = [.. owned.Split(' ').Select(o => o.Split(':'))];
        foreach (var item in items) uids[item[0]] = (await world.CreateAsync(Bare(item[0], "foregroundDeletion"))).Uid;
        foreach (var item in items)
        {
            var owners =
                new JsonArray(
                    [.. item[1].Split(',').Select(
                        o => new JsonObject
                        {
                            ["apiVersion"] = "v1",
                            ["kind"] = "Pod",
                            ["name"] = o,
                            ["uid"] = uids[o],
                            ["blockOwnerDeletion"] = true,
                        })]);
            await PatchAsync(world, item[0], new JsonObject { ["ownerReferences"] = owners });
        }

        await EndNamespaceAsync(world);
    }

    [Fact]
    public async Task A_pod_is_not_held_for_a_job_that_is_only_in_the_cache()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(Job("gone"));
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "the pod of the job");
        var orphan = Name(world.Pods[0]);
        await world.UntilCollectorHasSeenPodsAsync();
        world.Api.Lagging = "jobs";
        await world.Client.Resource<Job>().DeleteAsync("team", "gone", new DeleteOptions { PropagationPolicy = "Orphan" }, default);
        await PatchAsync(world, orphan, new JsonObject { ["ownerReferences"] = new JsonArray() });
        await world.CreateAsync(Bare("later", Tracking));
        await world.Api.UntilAsync(() => IsReleased("later"), "the release of a later pod");

        world.Api.Lagging = null;

        await world.Api.UntilAsync(() => IsReleased(orphan), "the release of the orphan");

        bool IsReleased(string name) => world.Pods.Any(p => Name(p) == name && Finalizers(p).Length == 0);
    }

    [Fact]
    public async Task A_pod_that_its_job_lost_is_not_held_for_the_count()
    {
        await using var world = new ControllerWorld();
        await world.CreateNamespaceAsync("team");
        await world.CreateAsync(Job("released"));
        await world.CreateAsync(Job("orphaning"));
        await world.Api.UntilAsync(() => world.Pods.Count == 2, "a pod of each job");
        await world.UntilCollectorHasSeenPodsAsync();
        var released = Name(world.Pods.Single(p => Name(p).StartsWith("released", StringComparison.Ordinal)));
        await PatchAsync(world, released, new JsonObject { ["ownerReferences"] = new JsonArray(), ["labels"] = null });
        await world.Client.Resource<Job>().DeleteAsync("team", "orphaning", new DeleteOptions { PropagationPolicy = "Orphan" },
            CancellationToken.None);
        await world.Api.UntilAsync(() => world.Api.All("jobs").Count == 1 && world.Pods.Count == 3,
            "the pod of the other job stays, and a new one in place of the released");
        await world.Api.UntilAsync(() => world.Pods.Count(p => Finalizers(p).Length == 0) == 2, "two pods without finalizers");
        await EndNamespaceAsync(world);
    }

    [Fact]
    public async Task The_tracking_finalizer_holds_no_pod_without_an_owner()
    {
        await using var world = new ControllerWorld();
        await world.CreateNamespaceAsync("team");
        await world.CreateAsync(Bare("bare", Tracking));
        await world.Api.UntilAsync(() => world.Pods.All(p => Finalizers(p).Length == 0), "the pod without finalizers");
        await EndNamespaceAsync(world);
    }

    [Fact]
    public async Task A_pod_of_a_job_that_replaces_only_failed_pods_goes_although_it_never_had_a_node()
    {
        await using var world = new ControllerWorld();
        world.Api.OnWrite = (_, _) => { };
        await world.CreateNamespaceAsync("team");
        var job = Job("waiting");
        await world.CreateAsync(
            job with { Spec = job.Spec! with { PodReplacementPolicy = "Failed", ActiveDeadlineSeconds = long.MaxValue } });
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "a pod");
        await EndNamespaceAsync(world);
    }

    [Fact]
    public async Task A_job_takes_a_matching_pod_back_and_lets_one_go_that_matches_no_more()
    {
        await using var world = new ControllerWorld();
        await world.CreateNamespaceAsync("team");
        await world.CreateAsync(Job("job"));
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "a pod");
        var name = Name(world.Pods[0]);
        await PatchAsync(world, name, new JsonObject { ["ownerReferences"] = new JsonArray(), ["finalizers"] = new JsonArray() });
        await world.Api.UntilAsync(() => Find() is { } pod && Owners(pod) == 1 && Finalizers(pod) is [Tracking], "the pod adopted");
        await PatchAsync(world, name, new JsonObject { ["labels"] = null });
        await world.Api.UntilAsync(() => Find() is { } pod && Owners(pod) == 0 && Finalizers(pod) is [], "the pod released");

        JsonObject? Find() => world.Pods.SingleOrDefault(p => Name(p) == name);
    }

    private static string Name(JsonObject o) => o["metadata"]!["name"]!.GetValue<string>();

    private static int Owners(JsonObject o) => (o["metadata"]!["ownerReferences"] as JsonArray)?.Count ?? 0;

    private static string[] Finalizers(JsonObject o) =>
        [.. (o["metadata"]!["finalizers"] as JsonArray ?? []).Select(f => f!.GetValue<string>())];

    private static Pod Bare(string name, string finalizer) => new()
    {
        Metadata = new ObjectMeta { Namespace = "team", Name = name, Finalizers = [finalizer] },
        Spec = new PodSpec { Containers = [new Container { Name = "c", Image = "v1" }] },
    };

    private static Job Job(string name)
    {
        var labels = new Dictionary<string, string> { ["job"] = name };
        var template = Template("v1");
        return new Job
        {
            Metadata = new ObjectMeta { Namespace = "team", Name = name },
            Spec = new JobSpec
            {
                Completions = 1,
                Parallelism = 1,
                Selector = new LabelSelector { MatchLabels = labels },
                Template = template with { Metadata = new ObjectMeta { Labels = labels } },
            },
        };
    }

    private static Task PatchAsync(ControllerWorld world, string pod, JsonObject metadata) =>
        world.Client.Resource<Pod>().PatchAsync("team", pod, PatchKind.Merge,
            System.Text.Encoding.UTF8.GetBytes(new JsonObject { ["metadata"] = metadata }.ToJsonString()), null, CancellationToken.None);

    private static async Task EndNamespaceAsync(ControllerWorld world)
    {
        await world.Client.Resource<Namespace>().DeleteAsync(null, "team", null, CancellationToken.None);
        await world.Api.UntilAsync(() => world.Api.All("namespaces").Count == 0, "the namespace gone");
        Assert.Empty(world.Pods);
    }
}
