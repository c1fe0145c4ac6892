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
public sealed class EventTests : IAsyncLifetime
{
    private static readonly ObjectMeta Web = new() { Namespace = "default", Name = "web" };
    private readonly ControllerWorld _world = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _world.DisposeAsync().AsTask();

    [Theory]
    [InlineData("0 4 30 2 *", null, "InvalidSchedule")]
    [InlineData("0 4 * * *", "Mars/Olympus", "UnknownTimeZone")]
    public async Task A_CronJob_that_can_never_start_is_reported(string schedule, string? zone, string reason)
    {
        await _world.CreateAsync(new CronJob { Metadata = Web, Spec = new() { Schedule = schedule, TimeZone = zone } });

        await ExpectAsync("cronjob-controller", "Warning", reason, "CronJob");
    }

    [Fact]
    public async Task A_Job_that_the_CronJob_did_not_create_is_reported()
    {
        var cron = await _world.CreateAsync(new CronJob { Metadata = Web, Spec = new() { Schedule = "0 4 * * *", Suspend = true } });
        await _world.CreateAsync(new Job
        {
            Metadata = Web with { OwnerReferences = [ControllerReference.To(cron)] },
            Spec = new() { Suspend = true, Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });

        await ExpectAsync("cronjob-controller", "Warning", "UnexpectedJob", "CronJob");
    }

    [Fact]
    public async Task A_budget_without_pods_is_reported()
    {
        await _world.CreateAsync(Budget("web"));

        await ExpectAsync("controllermanager", "Normal", "NoPods", "PodDisruptionBudget");
    }

    [Fact]
    public async Task A_pod_with_two_budgets_is_reported()
    {
        await _world.CreateAsync(Budget("first"));
        await _world.CreateAsync(Budget("second"));
        await _world.UntilCachedAsync<PodDisruptionBudget>(b => b.Name == "second");
        await _world.CreateAsync(WholePod("a"));

        await ExpectAsync("controllermanager", "Warning", "MultiplePodDisruptionBudgets", "Pod");
    }

    [Fact]
    public async Task A_pod_that_was_not_deleted_after_its_eviction_is_reported()
    {
        await _world.CreateAsync(WholePod("a"));
        await _world.UntilCachedAsync<Pod>(p => p.Name == "a");
        var budget = await _world.CreateAsync(Budget("web"));
        await _world.PatchAsync(budget, """{"status":{"disruptedPods":{"a":"2020-01-01T00:00:00Z"}}}""", "status");

        await ExpectAsync("controllermanager", "Warning", "NotDeleted", "Pod");
    }

    [Fact]
    public async Task A_ReplicationController_reports_its_pods()
    {
        await _world.CreateAsync(
            new ReplicationController { Metadata = Web, Spec = new() { Replicas = 1, Selector = App, Template = Template("v1") } });

        await ExpectAsync("replication-controller", "Normal", "SuccessfulCreate", "ReplicationController");
    }

    [Fact]
    public async Task A_new_node_is_reported()
    {
        await _world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });

        await ExpectAsync("node-controller", "Normal", "RegisteredNode", "Node");
    }

    [Fact]
    public async Task Addresses_that_are_not_mirrored_are_reported()
    {
        await _world.CreateAsync(new Service { Metadata = Web, Spec = new() });
        EndpointAddress[] addresses = [.. Enumerable.Range(0, 1002).Select(i => new EndpointAddress { Ip = $"10.1.{i / 256}.{i % 256}" })];
        await _world.CreateAsync(new Endpoints { Metadata = Web, Subsets = [new() { Addresses = addresses }] });

        var reported = await ExpectAsync("endpoint-slice-mirroring-controller", "Warning", "TooManyAddressesToMirror", "Endpoints");
        Assert.EndsWith(". 2 addresses were skipped", reported.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_claim_of_another_controller_is_reported()
    {
        var other = await _world.CreateAsync(new ConfigMap { Metadata = Web });
        await _world.CreateAsync(new PersistentVolumeClaim
        {
            Metadata = Web with { Name = "data-web-0", OwnerReferences = [ControllerReference.To(other)] },
            Spec = new(),
        });
        await _world.CreateAsync(new StatefulSet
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

        await ExpectAsync("statefulset-controller", "Warning", "ConflictingController", "StatefulSet");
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

    private async Task<Event> ExpectAsync(string source, string type, string reason, string kind)
    {
        await _world.Api.UntilAsync(() => _world.All<Event>().Any(e => e.Reason == reason), $"an event {reason}");
        var found = _world.All<Event>().First(e => e.Reason == reason);
        Assert.Equal((source, source, type, kind),
            (found.Source?.Component, found.ReportingComponent, found.Type, found.InvolvedObject?.Kind));
        return found;
    }
}
