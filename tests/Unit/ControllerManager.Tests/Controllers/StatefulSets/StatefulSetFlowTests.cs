using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.StatefulSets;

public sealed class StatefulSetFlowTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task The_label_with_the_name_of_a_pod_is_restored(int refusals)
    {
        await using var world = NewWorld();
        await world.CreateAsync(new StatefulSet
        {
            Metadata = new() { Namespace = "default", Name = "db" },
            Spec = new() { Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "the pod");
        world.Api.OnWrite = (kind, o) =>
        {
            if (kind.Kind == "Pod" && o["metadata"]!["labels"]!["statefulset.kubernetes.io/pod-name"] is not null && refusals-- > 0)
                throw ApiErrors.FromResponse(422, []);
        };

        await world.PatchAsync(world.All<Pod>()[0], """{"metadata":{"labels":{"statefulset.kubernetes.io/pod-name":null}}}""");

        await world.Api.UntilAsync(
            () => world.All<Pod>()[0].Labels.GetValueOrDefault("statefulset.kubernetes.io/pod-name") == "db-0", "the label");
        await UntilEventAsync(world, "Normal SuccessfulUpdate Update Pod db-0 in StatefulSet db successful");
    }

    [Fact]
    public async Task A_claim_that_is_being_deleted_is_reported()
    {
        await using var world = NewWorld();
        var metadata = new ObjectMeta { Namespace = "default", Name = "data-db-0", Finalizers = ["example.com/keep"] };
        await world.DeleteAsync(await world.CreateAsync(new PersistentVolumeClaim { Metadata = metadata }));
        await world.UntilCachedAsync<PersistentVolumeClaim>(c => c.IsBeingDeleted);

        await world.CreateAsync(Database());

        await UntilEventAsync(world, "Warning FailedCreate Create Pod db-0 in StatefulSet db failed error: pvc data-db-0 is being deleted");
        Assert.Empty(world.Pods);
    }

    [Fact]
    public async Task A_refused_claim_is_reported_for_the_claim_and_for_the_pod()
    {
        await using var world = NewWorld();
        world.Api.OnWrite = (kind, _) => { if (kind.Kind == "PersistentVolumeClaim") throw ApiErrors.BadRequest("no"); };

        await world.CreateAsync(Database());

        await UntilEventAsync(world, "Warning FailedCreate Create Claim data-db-0 for Pod db-0 in StatefulSet db failed error: no");
        await UntilEventAsync(world,
            "Warning FailedCreate Create Pod db-0 in StatefulSet db failed error: failed to create PVC data-db-0: no");
    }

    [Fact]
    public async Task An_adopted_pod_without_its_volume_gets_a_claim_and_a_refused_update()
    {
        await using var world = NewWorld();
        await world.CreateAsync(WholePod("db-0"));
        await world.UntilCachedAsync<Pod>(_ => true);
        world.Api.OnWrite = (_, o) => { if (o["spec"]?["volumes"] is not null) throw ApiErrors.BadRequest("immutable"); };

        await world.CreateAsync(Database());

        await UntilEventAsync(world, "Warning FailedUpdate Update Pod db-0 in StatefulSet db failed error: immutable");
        Assert.Single(world.All<PersistentVolumeClaim>());
    }

    [Fact]
    public async Task A_pod_that_keeps_failing_is_replaced_at_once_and_without_a_warning()
    {
        var time = new FakeTimeProvider(Now) { AutoAdvanceAmount = TimeSpan.FromTicks(1) };
        await using var world = NewWorld(time);
        await world.CreateAsync(Database());
        var seen = new HashSet<string>();
        for (var i = 0; i < 4; i++)
        {
            await world.Api.UntilAsync(() => world.All<Pod>().Any(p => seen.Add(p.Uid)), "a new pod");
            await world.PatchAsync(world.All<Pod>()[0], """{"status":{"phase":"Failed"}}""", "status");
        }

        await UntilEventAsync(world, "Normal SuccessfulDelete Delete Pod db-0 in StatefulSet db successful");
        Assert.DoesNotContain(world.All<Event>(), e => e.Type == "Warning");
    }

    [Fact]
    public async Task A_pod_whose_name_has_no_ordinal_is_released()
    {
        await using var world = NewWorld();
        var set = await world.CreateAsync(Database());
        var pod = WholePod("other");

        await world.CreateAsync(pod with { Metadata = pod.Metadata! with { OwnerReferences = [ControllerReference.To(set)] } });

        await world.UntilCachedAsync<Pod>(p => p.Name == "other" && p.ControllerRef is null);
    }

    [Theory]
    [InlineData("StatefulSet", 2, "Retain")]
    [InlineData("StatefulSet", 1, "Retain")]
    [InlineData("Pod", 2, "Delete")]
    [InlineData("Pod", 1, "Retain")]
    public async Task A_claim_that_is_to_be_kept_loses_its_owner_while_a_lower_pod_is_not_ready(string ownerKind, int replicas,
        string whenScaled)
    {
        await using var world = NewWorld();
        var policy = new StatefulSetPersistentVolumeClaimRetentionPolicy { WhenDeleted = "Retain", WhenScaled = whenScaled };
        var spec = Database().Spec! with { Replicas = replicas, PersistentVolumeClaimRetentionPolicy = policy };
        var set = await world.CreateAsync(Database() with { Spec = spec with { Template = Template(world.Broken) } });
        await world.UntilCachedAsync<Pod>(p => p.Name == "db-0");
        var pod = await world.CreateAsync(WholePod("db-1"));
        var owner = ownerKind == "Pod" ? ControllerReference.To(pod) : ControllerReference.To(set);

        await world.CreateAsync(new PersistentVolumeClaim
        {
            Metadata = new() { Namespace = "default", Name = "data-db-1", OwnerReferences = [owner] },
        });

        await world.Api.UntilAsync(
            () => world.All<PersistentVolumeClaim>().Single(c => c.Name == "data-db-1").ControllerRef is null, "the removal of the owner");
    }

    [Fact]
    public async Task A_claim_that_is_to_be_kept_loses_its_owner_although_its_pod_is_gone()
    {
        await using var world = NewWorld();
        var set = await world.CreateAsync(Database());

        await world.CreateAsync(new PersistentVolumeClaim
        {
            Metadata = new() { Namespace = "default", Name = "data-db-7", OwnerReferences = [ControllerReference.To(set)] },
        });

        await world.Api.UntilAsync(
            () => world.All<PersistentVolumeClaim>().Single(c => c.Name == "data-db-7").ControllerRef is null, "the removal of the owner");
    }

    private static ControllerWorld NewWorld(TimeProvider? time = null) =>
        new(new() { Process = new() { Controllers = ["statefulset-controller"] } }, time: time);

    private static StatefulSet Database() => new()
    {
        Metadata = new() { Namespace = "default", Name = "db" },
        Spec = new()
        {
            Selector = new() { MatchLabels = App },
            Template = Template("v1"),
            VolumeClaimTemplates = [new() { Metadata = new() { Name = "data" }, Spec = new() }],
        },
    };

    private static Task UntilEventAsync(ControllerWorld world, string text) =>
        world.Api.UntilAsync(() => world.All<Event>().Any(e => $"{e.Type} {e.Reason} {e.Message}" == text), text);
}
