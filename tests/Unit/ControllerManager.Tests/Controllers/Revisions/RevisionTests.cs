using System.Text.Json;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Revisions;

public sealed class RevisionTests
{
    private static readonly ObjectMeta Name = new() { Namespace = "default", Name = "web" };
    private static readonly LabelSelector Web = new() { MatchLabels = App };

    [Fact]
    public Task A_StatefulSet_adopts_orphaned_revisions() =>
        AdoptsAsync(new StatefulSet { Metadata = Name, Spec = new() { Replicas = 0, Selector = Web, Template = Template("v1") } });

    [Fact]
    public Task A_DaemonSet_adopts_orphaned_revisions() =>
        AdoptsAsync(new DaemonSet { Metadata = Name, Spec = new() { Selector = Web, Template = Template("v1") } });

    [Fact]
    public void A_new_revision_has_all_annotations_of_its_owner_and_an_existing_one_is_left_alone()
    {
        var applied = new Dictionary<string, string> { ["kubectl.kubernetes.io/last-applied-configuration"] = "{}" };
        var owner = new DaemonSet { ApiVersion = "apps/v1", Kind = "DaemonSet", Metadata = Name with { Annotations = applied } };
        var created = Plan([]).Current;
        var earlier = created with { Metadata = created.Metadata! with { Annotations = null } };

        Assert.Equal(applied, created.Annotations);
        Assert.Same(earlier, Plan([earlier]).Current);
        Assert.True(Plan([earlier]) is { Create: null, Update: [], Delete: [] });

        RevisionPlan Plan(ControllerRevision[] known) =>
            RevisionPlan.ForDaemonSet(owner, Template("v1"), known, new HashSet<string>());
    }

    [Fact]
    public async Task An_old_revision_that_is_in_use_again_is_not_deleted()
    {
        await using var client = new InMemoryApi().Client("test");
        var revisions = client.Resource<ControllerRevision>();
        var stale = await revisions.CreateAsync(new ControllerRevision { Metadata = Name, Revision = 1 }, default);
        await revisions.UpdateAsync(stale with { Revision = 3 }, default);

        await new RevisionWriter(client, new NoEvents()).DeleteAsync([stale], default);

        Assert.NotNull(await revisions.FindAsync("default", "web", default));
    }

    [Theory]
    [InlineData("controller.kubernetes.io/hash", 0)]
    [InlineData("controller-revision-hash", 1)]
    [InlineData("statefulset.kubernetes.io/pod-name", 1)]
    public async Task A_StatefulSet_creates_nothing_that_its_selector_would_not_match(string label, int revisions)
    {
        await using var world = new ControllerWorld();
        var selector = Web with { MatchExpressions = [new() { Key = label, Operator = "DoesNotExist" }] };

        await world.CreateAsync(
            new StatefulSet { Metadata = Name, Spec = new() { Replicas = 1, Selector = selector, Template = Template("v1") } });

        await world.Api.UntilAsync(
            () => world.Pods.Count > 0 || world.Api.All("events").Any(e => (string?)e["reason"] == "FailedCreate"), "a pod or a warning");
        Assert.Equal((0, revisions), (world.Pods.Count, world.All<ControllerRevision>().Count));
    }

    [Fact]
    public void A_revision_with_far_more_values_than_the_template_is_not_decoded()
    {
        var crafted = Revision($$"""{"containers":[{{string.Join(',', Enumerable.Repeat("{}", 10_000))}}]}""");
        BytesToPlan(Revision("{}"));
        Assert.InRange(BytesToPlan(crafted), 0, 1_000_000);
    }

    [Fact]
    public void A_revision_is_decoded_only_once()
    {
        var large = Revision($$"""{"hostname":"{{new string('x', 1_000_000)}}"}""");
        BytesToPlan(large);
        Assert.InRange(BytesToPlan(large), 0, 1_000_000);
    }

    [Fact]
    public void The_revision_of_a_StatefulSet_has_the_hash_label_of_Kubernetes()
    {
        var created = RevisionPlan.ForStatefulSet(new() { Metadata = Name }, Template("v1"), [], new HashSet<string>()).Current;
        Assert.Equal(["app", "controller.kubernetes.io/hash"], created.Labels.Keys);
        Assert.Equal("web-" + created.Labels["controller.kubernetes.io/hash"], created.Name);
    }

    [Fact]
    public void Revisions_in_use_count_towards_the_limit_of_a_DaemonSet_only()
    {
        ControllerRevision[] known = [Stored("a", "v1", 1), Stored("b", "v2", 2), Stored("c", "v3", 3)];
        var daemons = new DaemonSet { Metadata = Name, Spec = new() { RevisionHistoryLimit = 1 } };
        var stateful = new StatefulSet { Metadata = Name, Spec = new() { RevisionHistoryLimit = 1 } };
        HashSet<string> inUse = ["a"];

        Assert.Equal("b", Assert.Single(RevisionPlan.ForDaemonSet(daemons, Template("v3"), known, inUse).Delete).Name);
        Assert.Empty(RevisionPlan.ForStatefulSet(stateful, Template("v3"), known, inUse).Delete);
    }

    [Fact]
    public async Task A_DaemonSet_keeps_the_latest_of_equal_revisions_and_relabels_its_pods()
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["daemonset-controller"] } });
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await world.CreateAsync(new DaemonSet { Metadata = Name, Spec = new() { Selector = Web, Template = Template("v1") } });
        await world.UntilCachedAsync<DaemonSet>(s => s.Status?.NumberReady == 1);
        var pod = world.All<Pod>().Single();

        await world.CreateAsync(Stored("copy", "v1", 2));

        await world.Api.UntilAsync(() => world.All<ControllerRevision>() is [{ Name: "copy" }], "the deletion of the duplicate");
        Assert.Equal((pod.Uid, "copy"), world.All<Pod>().Select(p => (p.Uid, p.Labels[RevisionPlan.PodLabel])).Single());
    }

    [Fact]
    public async Task A_DaemonSet_keeps_its_history_while_its_pods_are_refused()
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["daemonset-controller"] } });
        world.Api.OnWrite = (kind, _) => { if (kind.Kind == "Pod") throw ApiErrors.BadRequest("refused"); };
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await world.CreateAsync(Stored("old", "v1", 1));
        await world.UntilCachedAsync<Node>(_ => true);
        await world.UntilCachedAsync<ControllerRevision>(_ => true);

        await world.CreateAsync(
            new DaemonSet { Metadata = Name, Spec = new() { Selector = Web, Template = Template("v2"), RevisionHistoryLimit = 0 } });
        await world.UntilCachedAsync<DaemonSet>(s => s.Status?.DesiredNumberScheduled == 1);
        Assert.Equal(2, world.All<ControllerRevision>().Count);

        world.Api.OnWrite = (_, _) => { };
        await world.Api.UntilAsync(() => world.All<ControllerRevision>().Count == 1, "the deletion of the old revision");
    }

    [Fact]
    public async Task A_name_that_another_template_has_raises_the_collision_count()
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["statefulset-controller"] } });
        var set = new StatefulSet { Metadata = Name, Spec = new() { Selector = Web, Template = Template("v1") } };
        var taken = RevisionPlan.FirstPodLabel(set, Template("v1"));
        await world.CreateAsync(Stored(taken, "other", 1));

        await world.CreateAsync(set);

        await world.UntilCachedAsync<StatefulSet>(s => s.Status is { CollisionCount: 1, Replicas: 1 });
        Assert.NotEqual(taken, world.All<Pod>().Single().Labels[RevisionPlan.PodLabel]);
    }

    private static ControllerRevision Stored(string name, string image, long number)
    {
        var labels = new Dictionary<string, string>(App) { [RevisionPlan.PodLabel] = name };
        var revision = RevisionPlan.ForDaemonSet(new() { Metadata = Name }, Template(image), [], new HashSet<string>()).Current;
        return revision with { Metadata = Name with { Name = name, Labels = labels }, Revision = number };
    }

    private static ControllerRevision Revision(string podSpec) =>
        new() { Metadata = Name, Data = JsonElement.Parse($$"""{"spec":{"template":{"spec":{{podSpec}} } } }""") };

    private static long BytesToPlan(ControllerRevision known)
    {
        var owner = new DaemonSet { ApiVersion = "apps/v1", Kind = "DaemonSet", Metadata = Name };
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.NotNull(RevisionPlan.ForDaemonSet(owner, Template("v1"), [known], new HashSet<string>()).Create);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static async Task AdoptsAsync<T>(T set)
        where T : class, IKubeObject
    {
        await using var world = new ControllerWorld();
        var labels = new Dictionary<string, string>(App) { ["controller-revision-hash"] = "old" };
        await world.CreateAsync(new ControllerRevision { Metadata = Name with { Name = "web-old", Labels = labels }, Revision = 7 });
        await world.UntilCachedAsync<ControllerRevision>(_ => true);

        var owner = await world.CreateAsync(set);

        await world.Api.UntilAsync(() => world.All<ControllerRevision>().Count == 2, "a new revision");
        Assert.Equal([7L, 8L], world.All<ControllerRevision>().Select(r => r.Revision).Order());
        Assert.All(world.All<ControllerRevision>(), r => Assert.Equal(owner.Uid, r.ControllerRef?.Uid));
    }
}
