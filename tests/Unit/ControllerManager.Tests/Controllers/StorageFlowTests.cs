using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers;

/// <summary>The controllers of claims and volumes together, through real clients and informers.</summary>
public sealed class StorageFlowTests
{
    private static readonly PersistentVolumeClaimSpec Spec = new()
    {
        AccessModes = ["ReadWriteOnce"],
        StorageClassName = "",
        Resources = new VolumeResourceRequirements { Requests = Size("1Gi") },
    };

    private static Dictionary<string, Quantity> Size(string size) => new() { ["storage"] = new Quantity(size) };

    private static PersistentVolumeClaim Claim(string name) =>
        new() { Metadata = new ObjectMeta { Namespace = "default", Name = name, Finalizers = [ProtectionFinalizers.Claim] }, Spec = Spec };

    private static PersistentVolume Volume(string name, string size) => new()
    {
        Metadata = new ObjectMeta { Name = name },
        Spec = new PersistentVolumeSpec
        {
            AccessModes = ["ReadWriteOnce"],
            Capacity = Size(size),
            PersistentVolumeReclaimPolicy = "Retain",
        },
    };

    private static string? Phase(ControllerWorld world, string kind, string name) =>
        (string?)world.Api.All(kind).FirstOrDefault(o => (string?)o["metadata"]!["name"] == name)?["status"]?["phase"];

    [Fact]
    public async Task A_namespace_whose_writes_hang_does_not_delay_others_and_no_volume_is_bound_twice()
    {
        var (api, time, logs) = (new InMemoryApi(), TimeProvider.System, NullLoggerFactory.Instance);
        using var webhook = new HangingWebhook(api, "slow");
        await using var client = api.Client("test");
        await using var context = new ControllerContext(new InformerFactory(client, logs, time), name => InMemoryApi.Client(name, webhook),
            new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource();
        var available = new PersistentVolumeStatus { Phase = "Available" };
        for (var i = 0; i < 10; i++)
            await client.Resource<PersistentVolume>().CreateAsync(Volume($"v{i}", "1Gi") with { Status = available }, default);
        for (var i = 0; i < 5; i++) await AddClaimAsync("slow", $"c{i}");
        var running = context.RunAsync([new ControllerEntry("binder", c => new PersistentVolumeBinder(c))], stop.Token);
        await api.UntilAsync(() => ClaimNamespaces().ContainsValue("slow"), "a reserved volume");

        for (var i = 0; i < 20; i++) await AddClaimAsync($"other-{i}", "c");

        await api.UntilAsync(() => Bound().Count >= 9, "claims for the other volumes");
        await stop.CancelAsync();
        await running;
        Assert.All(Bound(), c => Assert.Equal((string?)c["metadata"]!["namespace"], ClaimNamespaces()[(string)c["spec"]!["volumeName"]!]));

        Task AddClaimAsync(string ns, string name) => client.Resource<PersistentVolumeClaim>().CreateAsync(
            new PersistentVolumeClaim { Metadata = new() { Namespace = ns, Name = name }, Spec = Spec }, default);
        List<JsonObject> Bound() => [.. api.All("persistentvolumeclaims").Where(c => c["spec"]!["volumeName"] is not null)];
        Dictionary<string, string?> ClaimNamespaces() => api.All("persistentvolumes")
            .ToDictionary(v => (string)v["metadata"]!["name"]!, v => (string?)v["spec"]!["claimRef"]?["namespace"]);
    }

    [Fact]
    public async Task A_webhook_cannot_bind_a_claim_to_a_volume_of_another_class()
    {
        await using var world = new ControllerWorld();
        world.Api.OnWrite = (kind, o) =>
        {
            if (kind.Kind == "PersistentVolumeClaim" && o["spec"]!["volumeName"] is not null) o["spec"]!["volumeName"] = "gold";
        };
        var gold = Volume("gold", "1Ti");
        await world.CreateAsync(gold with { Spec = gold.Spec! with { StorageClassName = "gold" } });
        await world.CreateAsync(Volume("cheap", "1Gi"));
        await world.CreateAsync(Claim("c"));

        await world.Api.UntilAsync(
            () => IsBound() || world.Api.All("events").Any(e => (string?)e["reason"] == "VolumeMismatch"), "a decision");
        Assert.False(IsBound());

        bool IsBound() => Phase(world, "persistentvolumeclaims", "c") == "Bound";
    }

    [Fact]
    public async Task Claims_share_volumes_out_and_a_used_claim_is_kept_until_its_pod_is_gone()
    {
        await using var world = new ControllerWorld();
        for (var i = 0; i < 5; i++) await world.CreateAsync(Claim($"c{i}"));
        for (var i = 0; i < 5; i++) await world.CreateAsync(Volume($"v{i}", $"{i + 1}Gi"));
        await world.Api.UntilAsync(() => Enumerable.Range(0, 5).All(i => Phase(world, "persistentvolumeclaims", $"c{i}") == "Bound"),
            "five bound claims");
        var bound = world.Api.All("persistentvolumeclaims")
            .ToDictionary(c => (string)c["metadata"]!["name"]!, c => (string)c["spec"]!["volumeName"]!);
        Assert.Equal(5, bound.Values.Distinct().Count());

        var pod = WholePod("user");
        await world.CreateAsync(pod with
        {
            Spec = pod.Spec! with
            {
                Volumes = [new Volume { Name = "d", PersistentVolumeClaim = new PersistentVolumeClaimVolumeSource { ClaimName = "c0" } }],
            },
        });
        await DeleteAsync<PersistentVolumeClaim>(world, "default", "c0");
        await DeleteAsync<PersistentVolumeClaim>(world, "default", "c1");
        await world.Api.UntilAsync(() => Phase(world, "persistentvolumes", bound["c1"]) == "Released", "the release of the unused volume");
        Assert.Equal("Bound", Phase(world, "persistentvolumes", bound["c0"]));

        await DeleteAsync<Pod>(world, "default", "user");
        await world.Api.UntilAsync(() => Phase(world, "persistentvolumes", bound["c0"]) == "Released", "the release of the used volume");
        await DeleteAsync<PersistentVolume>(world, null, bound["c0"]);
        await DeleteAsync<PersistentVolume>(world, null, bound["c2"]);
        await world.Api.UntilAsync(() => Phase(world, "persistentvolumes", bound["c0"]) is null, "the deletion of the released volume");
        Assert.Equal("Bound", Phase(world, "persistentvolumes", bound["c2"]));
    }

    [Fact]
    public async Task A_volume_that_loses_its_reference_stays_with_its_claim()
    {
        await using var world = new ControllerWorld();
        var volume = await BindAsync(world);
        var wasAvailable = false;
        world.Api.OnWrite += (_, o) => wasAvailable |= (string?)o["status"]?["phase"] == "Available";

        await world.PatchAsync(volume, """{"spec":{"claimRef":null}}""");

        await world.Api.UntilAsync(() => world.All<PersistentVolume>()[0].Spec?.ClaimRef is not null, "a new reference");
        Assert.Equal(("data", false), (world.All<PersistentVolume>()[0].Spec!.ClaimRef!.Name, wasAvailable));
    }

    [Fact]
    public async Task A_claim_is_lost_while_its_volume_names_another()
    {
        await using var world = new ControllerWorld();
        var volume = await BindAsync(world);

        await world.PatchAsync(volume, """{"spec":{"claimRef":{"name":"absent","uid":null}}}""");
        await world.Api.UntilAsync(() => Phase(world, "persistentvolumeclaims", "data") == "Lost", "a lost claim");

        await world.PatchAsync(volume, """{"spec":{"claimRef":null}}""");
        await world.Api.UntilAsync(() => Phase(world, "persistentvolumeclaims", "data") == "Bound", "a bound claim");
    }

    [Fact]
    public async Task An_attributes_class_is_kept_while_a_claim_names_it()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(new PersistentVolumeClaim
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "data" },
            Spec = Spec with { VolumeAttributesClassName = "fast" },
        });
        await world.Api.UntilAsync(() => world.Api.All("persistentvolumeclaims")[0]["metadata"]!["finalizers"] is not null,
            "the controllers have seen the claim");
        foreach (var name in (string[])["fast", "unused"])
            await world.CreateAsync(new VolumeAttributesClass { Metadata = new ObjectMeta { Name = name }, DriverName = "example.com" });
        await world.Api.UntilAsync(() => Classes().All(c => c["metadata"]!["finalizers"] is not null), "a finalizer on both");

        await DeleteAsync<VolumeAttributesClass>(world, null, "fast");
        await DeleteAsync<VolumeAttributesClass>(world, null, "unused");
        await world.Api.UntilAsync(() => Classes().Count < 2, "the deletion of the unused class");
        Assert.Equal("fast", (string?)Assert.Single(Classes())["metadata"]!["name"]);
        await DeleteAsync<PersistentVolumeClaim>(world, "default", "data");
        await world.Api.UntilAsync(() => Classes().Count == 0, "the deletion of the used class");

        IReadOnlyList<JsonObject> Classes() => world.Api.All("volumeattributesclasses");
    }

    [Fact]
    public async Task An_ephemeral_volume_has_a_claim_that_its_pod_owns()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(Claim("user-cache"));
        var pod = WholePod("user");
        await world.CreateAsync(pod with
        {
            Spec = pod.Spec! with
            {
                Volumes =
                [
                    new Volume
                    {
                        Name = "cache",
                        Ephemeral = new EphemeralVolumeSource { VolumeClaimTemplate = new PersistentVolumeClaimTemplate { Spec = Spec } },
                    },
                ],
            },
        });
        await world.Api.UntilAsync(() => world.Api.All("events").Any(e =>
            ((string)e["message"]!).StartsWith("ephemeral volume ", StringComparison.Ordinal)), "an event about the foreign claim");

        await DeleteAsync<PersistentVolumeClaim>(world, "default", "user-cache");
        await world.Api.UntilAsync(() => Owner(world, "user-cache") == "user", "the claim of the pod");
        await DeleteAsync<Pod>(world, "default", "user");
        await world.Api.UntilAsync(() => world.Api.All("persistentvolumeclaims").Count == 0, "the deletion of the claim with its pod");
    }

    [Fact]
    public async Task A_StatefulSet_reports_a_refused_claim_and_creates_no_pod()
    {
        await using var world = new ControllerWorld();
        world.Api.OnWrite += (type, _) => { if (type.Kind == "PersistentVolumeClaim") throw ApiErrors.BadRequest("refused"); };
        await world.CreateAsync(new StatefulSet
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "db" },
            Spec = new StatefulSetSpec
            {
                Replicas = 1,
                Selector = new LabelSelector { MatchLabels = App },
                Template = Template("v1"),
                VolumeClaimTemplates = [Claim("data")],
            },
        });
        await world.Api.UntilAsync(() => Failure() is not null, "the event");
        Assert.Equal(("Warning", "db"), ((string?)Failure()!["type"], (string?)Failure()!["involvedObject"]!["name"]));
        Assert.Equal("Create Claim data-db-0 for Pod db-0 in StatefulSet db failed error: refused", (string?)Failure()!["message"]);
        Assert.Empty(world.Pods);

        JsonObject? Failure() => world.Api.All("events").FirstOrDefault(e => (string?)e["reason"] == "FailedCreate");
    }

    [Theory]
    [InlineData(null)]
    [InlineData("persistentvolumeclaims")]
    public async Task Claims_of_a_StatefulSet_are_deleted_when_their_pods_are_scaled_away(string? lagging)
    {
        await using var world = new ControllerWorld();
        if (lagging is not null)
        {
            // The controller would wait for claims that it has created itself.
            await world.LagAsync(lagging);
            await world.CreateAsync(Claim("data-db-0"));
            await world.CreateAsync(Claim("data-db-1"));
        }

        var set = await world.CreateAsync(new StatefulSet
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "db" },
            Spec = new StatefulSetSpec
            {
                Replicas = 2,
                ServiceName = "db",
                Selector = new LabelSelector { MatchLabels = App },
                Template = Template("v1"),
                VolumeClaimTemplates = [new PersistentVolumeClaim { Metadata = new ObjectMeta { Name = "data" }, Spec = Spec }],
                PersistentVolumeClaimRetentionPolicy =
                    new StatefulSetPersistentVolumeClaimRetentionPolicy { WhenScaled = "Delete", WhenDeleted = "Retain" },
            },
        });
        await world.Api.UntilAsync(() => world.Pods.Count == 2 && world.Api.All("persistentvolumeclaims").Count == 2,
            "two pods with claims");
        var stored = await world.Client.Resource<StatefulSet>().GetAsync("default", set.Name, CancellationToken.None);
        await world.Client.Resource<StatefulSet>().UpdateAsync(
            stored with { Spec = stored.Spec! with { Replicas = 1 }, Metadata = stored.Metadata! with { ResourceVersion = null } },
            CancellationToken.None);
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "the deletion of the second pod");
        world.Api.Lagging = null;
        await world.Api.UntilAsync(() => world.Api.All("persistentvolumeclaims").Count == 1, "the deletion of the second claim");
        Assert.Equal("data-db-0", (string)world.Api.All("persistentvolumeclaims")[0]["metadata"]!["name"]!);
    }

    /// <summary>Binds the claim <c>data</c>, and leaves another one waiting. The event of that one shows that the binder is idle.</summary>
    private static async Task<PersistentVolume> BindAsync(ControllerWorld world)
    {
        await world.CreateAsync(Claim("data"));
        var volume = await world.CreateAsync(Volume("v", "1Gi"));
        await world.UntilCachedAsync<PersistentVolumeClaim>(c => c.Status?.Phase == "Bound");
        await world.UntilCachedAsync<PersistentVolume>(v => v.Status?.Phase == "Bound");
        // The binder has worked off its queue when it reports this claim, which cannot compete for the volume.
        await world.CreateAsync(Claim("other") with { Spec = Spec with { StorageClassName = "absent" } });
        await world.Api.UntilAsync(() => world.All<Event>().Any(e => e.InvolvedObject?.Name == "other"), "an event of the other claim");
        return volume;
    }

    private static string? Owner(ControllerWorld world, string claim) => (string?)world.Api.All("persistentvolumeclaims")
        .FirstOrDefault(c => (string?)c["metadata"]!["name"] == claim)?["metadata"]?["ownerReferences"]?[0]?["name"];

    private static Task DeleteAsync<T>(ControllerWorld world, string? ns, string name)
        where T : class, IKubeObject => world.Client.Resource<T>().DeleteAsync(ns, name, null, CancellationToken.None);
}
