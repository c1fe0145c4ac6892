using MiniKube.ControllerManager.Tests.Controllers.Jobs;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Controllers.Ownership;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers;

/// <summary>Events have the source, type and reason that they have in Kubernetes, because alerts select them by these.</summary>
public sealed class EventTests
{
    private static readonly ObjectMeta Web = new() { Namespace = "default", Name = "web" };

    [Theory]
    [InlineData("0 4 30 2 *", null, "InvalidSchedule")]
    [InlineData("0 4 * * *", "Mars/Olympus", "UnknownTimeZone")]
    public async Task A_CronJob_that_can_never_start_is_reported(string schedule, string? zone, string reason)
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(new CronJob { Metadata = Web, Spec = new() { Schedule = schedule, TimeZone = zone } });

        await ExpectAsync(world, "cronjob-controller", "Warning", reason, "CronJob");
    }

    [Fact]
    public async Task A_Job_that_the_CronJob_did_not_create_is_reported()
    {
        await using var world = new ControllerWorld();
        var cron = await world.CreateAsync(new CronJob { Metadata = Web, Spec = new() { Schedule = "0 4 * * *", Suspend = true } });
        await world.CreateAsync(new Job
        {
            Metadata = Web with { OwnerReferences = [ControllerReference.To(cron)] },
            Spec = new() { Suspend = true, Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });

        await ExpectAsync(world, "cronjob-controller", "Warning", "UnexpectedJob", "CronJob");
    }

    [Fact]
    public async Task A_budget_without_pods_is_reported()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(Budget("web"));

        await ExpectAsync(world, "controllermanager", "Normal", "NoPods", "PodDisruptionBudget");
    }

    [Fact]
    public async Task A_pod_with_two_budgets_is_reported()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(Budget("first"));
        await world.CreateAsync(Budget("second"));
        await world.UntilCachedAsync<PodDisruptionBudget>(b => b.Name == "second");
        await world.CreateAsync(WholePod("a"));

        await ExpectAsync(world, "controllermanager", "Warning", "MultiplePodDisruptionBudgets", "Pod");
    }

    [Fact]
    public async Task A_pod_that_was_not_deleted_after_its_eviction_is_reported()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(WholePod("a"));
        await world.UntilCachedAsync<Pod>(p => p.Name == "a");
        var budget = await world.CreateAsync(Budget("web"));
        await world.PatchAsync(budget, """{"status":{"disruptedPods":{"a":"2020-01-01T00:00:00Z"}}}""", "status");

        await ExpectAsync(world, "controllermanager", "Warning", "NotDeleted", "Pod");
    }

    [Fact]
    public async Task A_ReplicationController_reports_its_pods()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(
            new ReplicationController { Metadata = Web, Spec = new() { Replicas = 1, Selector = App, Template = Template("v1") } });

        await ExpectAsync(world, "replication-controller", "Normal", "SuccessfulCreate", "ReplicationController");
    }

    [Fact]
    public async Task A_new_node_is_reported()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });

        await ExpectAsync(world, "node-controller", "Normal", "RegisteredNode", "Node");
    }

    [Fact]
    public async Task Addresses_that_are_not_mirrored_are_reported()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(new Service { Metadata = Web, Spec = new() });
        EndpointAddress[] addresses = [.. Enumerable.Range(0, 1002).Select(i => new EndpointAddress { Ip = $"10.1.{i / 256}.{i % 256}" })];
        await world.CreateAsync(new Endpoints { Metadata = Web, Subsets = [new() { Addresses = addresses }] });

        var reported = await ExpectAsync(world, "endpoint-slice-mirroring-controller", "Warning", "TooManyAddressesToMirror", "Endpoints");
        Assert.EndsWith(". 2 addresses were skipped", reported.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_claim_of_another_controller_is_reported()
    {
        await using var world = new ControllerWorld();
        var other = await world.CreateAsync(new ConfigMap { Metadata = Web });
        await world.CreateAsync(new PersistentVolumeClaim
        {
            Metadata = Web with { Name = "data-web-0", OwnerReferences = [ControllerReference.To(other)] },
            Spec = new(),
        });
        await world.UntilCachedAsync<PersistentVolumeClaim>(_ => true);
        await world.CreateAsync(new StatefulSet
        {
            Metadata = Web,
            Spec = new()
            {
                Replicas = 1,
                Selector = new() { MatchLabels = App },
                Template = Template("v1"),
                VolumeClaimTemplates = [new() { Metadata = new() { Name = "data" }, Spec = new() }],
                PersistentVolumeClaimRetentionPolicy = new() { WhenDeleted = "Delete" },
            },
        });

        await ExpectAsync(world, "statefulset-controller", "Warning", "ConflictingController", "StatefulSet");
    }

    [Fact]
    public void A_Job_with_more_successes_than_completions_is_reported()
    {
        var world = new JobWorld(new JobSpec { Completions = 1, Parallelism = 1 });
        world.Job = world.Job with { Status = new() { Succeeded = 2 } };

        world.Step();

        Assert.Equal(["TooManySucceededPods", "Completed"], world.Events.Select(e => e.Item2));
    }

    private static PodDisruptionBudget Budget(string name) =>
        new() { Metadata = Web with { Name = name }, Spec = new() { Selector = new() { MatchLabels = App }, MinAvailable = 1 } };

    private static async Task<Event> ExpectAsync(ControllerWorld world, string source, string type, string reason, string kind)
    {
        await world.Api.UntilAsync(() => world.All<Event>().Any(e => e.Reason == reason), $"an event {reason}");
        var found = world.All<Event>().First(e => e.Reason == reason);
        Assert.Equal((source, source, type, kind),
            (found.Source?.Component, found.ReportingComponent, found.Type, found.InvolvedObject?.Kind));
        return found;
    }
}
