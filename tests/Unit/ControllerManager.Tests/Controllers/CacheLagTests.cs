using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.CronJobs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Controllers.Ownership;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers;

/// <summary>The events of one resource arrive later than those of the others, or never.</summary>
public sealed class CacheLagTests
{
    private static readonly LabelSelector Web = new() { MatchLabels = App };

    [Fact]
    public async Task An_object_whose_creation_and_deletion_were_both_missed_is_replaced()
    {
        await using var world = new ControllerWorld();
        await world.LagAsync("serviceaccounts");
        await world.CreateNamespaceAsync("default");
        await world.Api.UntilAsync(() => world.All<ServiceAccount>().Count == 1, "the account");
        await world.DeleteAsync(world.All<ServiceAccount>()[0]);

        world.Api.LoseEvents();

        await world.Api.UntilAsync(() => world.All<ServiceAccount>().Count == 1, "a new account");
    }

    [Fact]
    public async Task A_new_namespace_is_not_emptied_in_place_of_a_deleted_one()
    {
        await using var world = new ControllerWorld(paused: true);
        var old = await world.CreateNamespaceAsync("default");
        await world.DeleteAsync(old);
        await world.UntilCachedAsync<Namespace>(n => n.IsBeingDeleted);
        await world.LagAsync("namespaces");
        await world.PatchAsync(old, """{"spec":{"finalizers":[]}}""");
        await world.CreateNamespaceAsync("default");
        await world.CreateAsync(new ConfigMap { Metadata = Named("data") });

        world.Resume();
        await UntilReconcileBeginsAsync(1);
        var pod = await world.CreateAsync(WholePod("trigger"));
        await world.UntilCachedAsync<Pod>(_ => true);
        await world.DeleteAsync(pod);
        await UntilReconcileBeginsAsync(2);

        Assert.Single(world.All<ConfigMap>());

        Task UntilReconcileBeginsAsync(int number) => world.Api.UntilAsync(
            () => world.Api.Reads.Count(p => p == "/api/v1/namespaces/default") >= number || world.All<ConfigMap>().Count == 0,
            "a reconcile of the namespace");
    }

    [Fact]
    public async Task A_StatefulSet_creates_its_pod_and_revision_when_their_names_become_free()
    {
        await using var world = new ControllerWorld();
        var other = await world.CreateAsync(WholePod("db-0") with { Metadata = Named("db-0") });
        await world.UntilCachedAsync<Pod>(_ => true);
        await world.CreateAsync(new PersistentVolumeClaim { Metadata = Named("data-db-0") });
        await world.UntilCachedAsync<PersistentVolumeClaim>(_ => true);
        await world.LagAsync("persistentvolumeclaims");
        await world.CreateAsync(Database(whenDeleted: "Retain"));
        await world.UntilCachedAsync<StatefulSet>(s => s.Status is not null);
        await world.UntilCachedAsync<ControllerRevision>(_ => true);
        await world.UntilCollectorHasSeenPodsAsync();

        await world.DeleteAsync(other);
        await world.UntilCachedAsync<StatefulSet>(s => s.Status?.Replicas == 1);

        await world.DeleteAsync(world.All<ControllerRevision>()[0]);
        await world.Api.UntilAsync(() => world.All<ControllerRevision>().Count == 1, "a new revision");
    }

    [Fact]
    public async Task A_late_claim_follows_the_new_retention_policy()
    {
        await using var world = new ControllerWorld(paused: true);
        await world.LagAsync("persistentvolumeclaims");
        var set = await world.CreateAsync(Database());
        var owned = Named("data-db-0") with { OwnerReferences = [ControllerReference.To(set)] };
        await world.CreateAsync(new PersistentVolumeClaim { Metadata = owned });
        world.Resume();
        await world.UntilCachedAsync<StatefulSet>(s => s.Status?.Replicas == 1);
        await world.PatchAsync(set, """{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Retain"}}}""");
        await world.UntilCachedAsync<StatefulSet>(s => s.Status?.ObservedGeneration == 2);
        await world.UntilCollectorHasSeenPodsAsync();

        world.Api.Lagging = null;

        await world.Api.UntilAsync(() => world.All<PersistentVolumeClaim>()[0].ControllerRef is null, "a claim without an owner");
    }

    [Fact]
    public async Task An_orphaned_claim_does_not_get_its_owner_back()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(Database());
        await world.UntilCachedAsync<StatefulSet>(s => s.Status?.Replicas == 1);
        await world.LagAsync("statefulsets");
        await world.Client.Resource<StatefulSet>().DeleteAsync("default", "db", new() { PropagationPolicy = "Orphan" }, default);
        var requests = RequestsForSet();

        await world.PatchAsync(Claim(), """{"metadata":{"ownerReferences":null}}""");

        await world.Api.UntilAsync(() => RequestsForSet() > requests + 2 || Claim().ControllerRef is not null, "several reconciles");
        Assert.Null(Claim().ControllerRef);

        PersistentVolumeClaim Claim() => world.All<PersistentVolumeClaim>().Single();

        int RequestsForSet() => world.Api.Reads.Count(p => p == "/apis/apps/v1/namespaces/default/statefulsets/db");
    }

    [Fact]
    public async Task A_pod_that_was_created_for_a_deleted_claim_gets_a_new_one()
    {
        await using var world = new ControllerWorld(paused: true);
        world.Api.OnWrite += (kind, o) =>
        {
            if (kind.Kind == "Pod") o["status"]!["phase"] = "Pending";
        };
        var claim = await world.CreateAsync(new PersistentVolumeClaim { Metadata = Named("data-db-0") });
        await world.UntilCachedAsync<PersistentVolumeClaim>(_ => true);
        await world.LagAsync("persistentvolumeclaims");
        await world.DeleteAsync(claim);
        await world.CreateAsync(Database(whenDeleted: "Retain"));
        world.Resume();
        await world.UntilCachedAsync<StatefulSet>(s => s.Status?.Replicas == 1);

        world.Api.Lagging = null;

        await world.Api.UntilAsync(() => world.All<PersistentVolumeClaim>().Count == 1, "a new claim");
    }

    [Fact]
    public async Task A_budget_follows_a_late_owner_and_a_pod_that_leaves()
    {
        await using var world = new ControllerWorld();
        await world.LagAsync("statefulsets");
        var set = await world.CreateAsync(Database(replicas: 3));
        var owned = Named("db-0") with { Labels = App, OwnerReferences = [ControllerReference.To(set)] };
        var pod = await world.CreateAsync(WholePod("db-0", ready: false) with { Metadata = owned });
        await world.CreateAsync(new PodDisruptionBudget { Metadata = Named("db"), Spec = new() { Selector = Web, MaxUnavailable = 1 } });
        await world.UntilCachedAsync<PodDisruptionBudget>(b => b.Status is not null);

        world.Api.Lagging = null;
        await UntilExpectedAsync(3);

        await world.PatchAsync(pod, """{"metadata":{"labels":null}}""");
        await UntilExpectedAsync(0);

        Task UntilExpectedAsync(int pods) => world.UntilCachedAsync<PodDisruptionBudget>(b => b.Status?.ExpectedPods == pods);
    }

    [Fact]
    public async Task A_pod_becomes_an_endpoint_with_its_zone_when_its_node_appears()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(WholePod("web", ready: false, ip: "10.244.1.1"));
        await world.CreateAsync(new Service { Metadata = Named("web"), Spec = new() { Selector = App, Ports = [new() { Port = 80 }] } });
        await world.UntilCachedAsync<EndpointSlice>(s => s.Endpoints is null or []);
        await world.UntilCollectorHasSeenPodsAsync();
        Assert.Empty(world.All<EndpointSlice>().SelectMany(s => s.Endpoints ?? []));

        var labels = new Dictionary<string, string> { [WellKnownLabels.Zone] = "a" };
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1", Labels = labels } });

        await world.UntilCachedAsync<EndpointSlice>(s => s.Endpoints is [{ Zone: "a" }]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_slice_that_is_not_in_the_cache_is_not_created_again(bool isMirrored)
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(FirstNode);
        await world.LagAsync("endpointslices");
        await world.CreateAsync(new Service { Metadata = Named("web"), Spec = new() { Selector = isMirrored ? null : App } });
        var subset = new EndpointSubset { Addresses = [new() { Ip = "10.244.1.1" }] };
        var endpoints = new Endpoints { Metadata = Named("web"), Subsets = [subset] };
        if (isMirrored) await world.CreateAsync(endpoints);
        await world.Api.UntilAsync(() => world.All<EndpointSlice>().Count > 0, "a slice");

        if (isMirrored) await world.PatchAsync(endpoints, """{"subsets":[{"addresses":[{"ip":"10.244.1.2"}]}]}""");
        else await world.CreateAsync(WholePod("web", ip: "10.244.1.2"));

        await world.Api.UntilAsync(() => world.All<EndpointSlice>().Any(s => s.Endpoints is [{ Addresses: ["10.244.1.2"] }]),
            "the new address");
        Assert.Single(world.All<EndpointSlice>());
    }

    [Fact]
    public async Task A_job_that_is_not_in_the_cache_forbids_the_next_one()
    {
        await using var world = new ControllerWorld(paused: true);
        await world.LagAsync("jobs");
        var last = DateTimeOffset.UtcNow.AddMinutes(-2);
        var cron = await world.CreateAsync(new CronJob
        {
            Metadata = Named("backup"),
            Spec = new() { Schedule = "* * * * *", ConcurrencyPolicy = "Forbid" },
            Status = new() { LastScheduleTime = last },
        });
        var previous = CronJobPlan.For(cron with { Status = new() { LastScheduleTime = last.AddMinutes(-1) } }, [], last).Create!;
        var status = CronJobPlan.Started(new(), await world.CreateAsync(previous), last);
        await world.Client.Resource<CronJob>().UpdateStatusAsync(cron with { Status = status }, default);
        await world.UntilCachedAsync<CronJob>(c => c.Status?.Active is not null);

        world.Resume();

        await world.Api.UntilAsync(() => world.All<Event>().Any(e => e.Reason is "JobAlreadyActive" or "MissingJob"), "a decision");
        Assert.Single(world.All<Job>());
    }

    [Fact]
    public async Task An_address_that_is_not_in_the_cache_keeps_its_range()
    {
        await using var world = new ControllerWorld();
        await world.LagAsync("ipaddresses");
        var range = await world.CreateAsync(new ServiceCIDR { Metadata = new() { Name = "a" }, Spec = new() { Cidrs = ["10.1.0.0/24"] } });
        await world.UntilCachedAsync<ServiceCIDR>(r => r.Status is not null);
        await world.CreateAsync(new IPAddress { Metadata = new() { Name = "10.1.0.1" } });

        await world.DeleteAsync(range);

        await world.Api.UntilAsync(() => world.All<ServiceCIDR>() is [] or [{ Status.Conditions: [{ Status: "False" }] }], "a decision");
        Assert.Single(world.All<ServiceCIDR>());
    }

    private static ObjectMeta Named(string name) => new() { Namespace = "default", Name = name };

    private static StatefulSet Database(int replicas = 1, string whenDeleted = "Delete") => new()
    {
        Metadata = Named("db"),
        Spec = new StatefulSetSpec
        {
            Replicas = replicas,
            Selector = Web,
            Template = Template("v1"),
            VolumeClaimTemplates = [new PersistentVolumeClaim { Metadata = new() { Name = "data" }, Spec = new() }],
            PersistentVolumeClaimRetentionPolicy = new() { WhenDeleted = whenDeleted },
        },
    };
}
