using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSliceMirroring;
using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Protections;

public sealed class StaleEndpointsTests
{
    [Theory]
    [InlineData("""{"spec":{"selector":null}}""", false)]
    [InlineData("""{"spec":{"type":"ExternalName"}}""", false)]
    [InlineData("""{"metadata":{"finalizers":["example.com/keep"]}}""", true)]
    [InlineData("""{"metadata":{"labels":{"refused":"true"}},"spec":{"selector":{"app":"other"}}}""", false)]
    public async Task AServiceCannotKeepTheAddressOfADeletedPod(string patch, bool deletes)
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        world.Api.OnWrite += (type, o) =>
        {
            if (type.Kind != "Service" && o["metadata"]!["labels"]?["refused"] is not null) throw ApiErrors.BadRequest("refused");
        };
        var service = await world.CreateAsync(
            new Service { Metadata = Named("web"), Spec = new ServiceSpec { Selector = App, Ports = [new ServicePort { Port = 80 }] } });
        var pod = await world.CreateAsync(new Pod { Metadata = Named("gone"), Spec = Template("v1").Spec });
        await world.CreateAsync(new Pod { Metadata = Named("kept"), Spec = Template("v1").Spec });
        await UntilEndpointsAsync(world, "gone", "kept");

        await world.PatchAsync(service, patch);
        if (deletes) await world.DeleteAsync(service);
        var version = world.All<Service>().Single().ResourceVersion;
        await world.UntilCachedAsync<Service>(s => s.ResourceVersion == version);
        await world.DeleteAsync(pod);
        await UntilEndpointsAsync(world, "kept");
    }

    [Fact]
    public async Task AServiceThatIsBeingDeletedGetsNewPods()
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        var metadata = Named("web") with { Finalizers = ["example.com/keep"] };
        var service = await world.CreateAsync(new Service { Metadata = metadata, Spec = new ServiceSpec { Selector = App } });
        await world.CreateAsync(new Pod { Metadata = Named("old"), Spec = Template("v1").Spec });
        await UntilEndpointsAsync(world, "old");
        await world.DeleteAsync(service);
        await world.UntilCachedAsync<Service>(s => s.IsBeingDeleted);

        await world.CreateAsync(new Pod { Metadata = Named("new"), Spec = Template("v1").Spec });

        await UntilEndpointsAsync(world, "old", "new");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ASliceThatIsMovedToAnotherServiceIsReplaced(bool isMirrored)
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        var subset = new EndpointSubset { Addresses = [new() { Ip = "10.0.0.1" }] };
        if (isMirrored) await world.CreateAsync(new Endpoints { Metadata = Named("web"), Subsets = [subset] });
        await world.CreateAsync(new Service { Metadata = Named("web"), Spec = new ServiceSpec { Selector = isMirrored ? null : App } });
        await world.UntilCachedAsync<EndpointSlice>(_ => true);
        await UntilReconciledAsync(world, "marker");

        await world.PatchAsync(OfWeb()!, """{"metadata":{"labels":{"kubernetes.io/service-name":"other"}}}""");

        await world.Api.UntilAsync(() => OfWeb() is not null, "a new slice");

        EndpointSlice? OfWeb() => world.All<EndpointSlice>().FirstOrDefault(s => s.Labels[EndpointSlicePlan.ServiceNameLabel] == "web");
    }

    [Fact]
    public async Task AMirroredSliceLosesOldAddressesEvenIfItsUpdateIsRefused()
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        world.Api.OnWrite += (type, o) =>
        {
            if (type.Kind == "EndpointSlice" && o["ports"]?.AsArray().Count > 0) throw ApiErrors.BadRequest("too large");
        };
        await world.CreateAsync(new Service { Metadata = Named("web"), Spec = new ServiceSpec() });
        var subset = new EndpointSubset { Addresses = [new() { Ip = "10.0.0.1" }, new() { Ip = "10.0.0.2" }] };
        var endpoints = await world.CreateAsync(new Endpoints { Metadata = Named("web"), Subsets = [subset] });
        await world.Api.UntilAsync(() => world.All<EndpointSlice>().Count > 0, "the slice");
        await world.PatchAsync(endpoints, """{"subsets":[{"addresses":[{"ip":"10.0.0.2"}],"ports":[{"port":80}]}]}""");
        await world.Api.UntilAsync(() => world.All<EndpointSlice>() is [{ Endpoints: [{ Addresses: ["10.0.0.2"] }] }], "one address");
    }

    [Fact]
    public async Task MirroredSlicesAreUpdatedEvenIfNewOnesAreRefused()
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        world.Api.OnWrite += (_, o) =>
        {
            if ((string?)o["addressType"] == "IPv6") throw ApiErrors.BadRequest("refused");
        };
        await world.CreateAsync(new Service { Metadata = Named("web"), Spec = new ServiceSpec() });
        var endpoints = await world.CreateAsync(
            new Endpoints { Metadata = Named("web"), Subsets = [new() { Addresses = [new() { Ip = "10.0.0.1" }] }] });
        await world.Api.UntilAsync(() => world.All<EndpointSlice>().Count > 0, "the slice");
        await world.PatchAsync(endpoints, """{"subsets":[{"addresses":[{"ip":"10.0.0.2"},{"ip":"fd00::2"}]}]}""");
        await world.Api.UntilAsync(() => world.All<EndpointSlice>() is [{ Endpoints: [{ Addresses: ["10.0.0.2"] }] }], "the new address");
    }

    [Theory]
    [InlineData("EndpointSlice", "FailedToUpdateEndpointSlices")]
    [InlineData("Endpoints", "FailedToCreateEndpoint")]
    public async Task ARefusedWriteIsReported(string kind, string reason)
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        world.Api.OnWrite += (type, _) =>
        {
            if (type.Kind == kind) throw ApiErrors.BadRequest("refused");
        };
        await world.CreateAsync(new Service { Metadata = Named("web"), Spec = new ServiceSpec { Selector = App } });
        await world.Api.UntilAsync(() => world.All<Event>().Any(e => e.Reason == reason && e.InvolvedObject?.Name == "web"), reason);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AnUnwantedSliceThatAFinalizerKeepsLosesItsEndpoints(bool isMirrored)
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        var managedBy = isMirrored ? MirrorPlan.ManagedBy : EndpointSlicePlan.ManagedBy;
        var labels = new Dictionary<string, string>
        {
            [EndpointSlicePlan.ServiceNameLabel] = "web",
            [EndpointSlicePlan.ManagedByLabel] = managedBy,
        };
        await world.CreateAsync(new Service { Metadata = Named("web"), Spec = new ServiceSpec { Selector = App } });

        await world.CreateAsync(new EndpointSlice
        {
            Metadata = Named("kept") with { Labels = labels, Finalizers = ["example.com/keep"] },
            AddressType = "IPv4",
            Endpoints = [new() { Addresses = ["10.0.0.1"] }],
        });

        await world.Api.UntilAsync(
            () => world.All<EndpointSlice>().Any(s => s is { IsBeingDeleted: true, Endpoints: null or [] }), "an empty slice");
    }

    [Fact]
    public async Task AnOutdatedCacheDoesNotHideARefusal()
    {
        var refusal = ApiErrors.BadRequest("refused");
        foreach (var race in new[] { ApiErrors.Conflict(new("", "endpoints"), "web"), ApiErrors.NotFound(new("", "endpoints"), "web") })
        {
            Assert.Same(refusal, await Assert.ThrowsAsync<StatusException>(
                () => StaleEndpoints.RemoveIfRefusedAsync(Task.FromException(refusal), () => Task.FromException(race))));
        }
    }

    [Fact]
    public async Task EndpointsThatAUserWritesBeforeRemovingTheSelectorAreKept()
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        var service = await world.CreateAsync(new Service { Metadata = Named("web"), Spec = new ServiceSpec { Selector = App } });
        await world.UntilCachedAsync<Endpoints>(_ => true);
        await UntilReconciledAsync(world, "first");

        await world.PatchAsync(new Endpoints { Metadata = Named("web") }, """{"subsets":[{"addresses":[{"ip":"192.0.2.1"}]}]}""");
        await world.UntilCachedAsync<Endpoints>(e => e.Subsets is { Count: > 0 });
        await UntilReconciledAsync(world, "second");
        await world.PatchAsync(service, """{"spec":{"selector":null}}""");

        Assert.Single(world.All<Endpoints>().Single(e => e.Name == "web").Subsets ?? []);
    }

    [Fact]
    public async Task EndpointsAreDeletedOnlyAsTheCacheHasThem()
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        var service = await world.CreateAsync(new Service { Metadata = Named("web"), Spec = new ServiceSpec { Selector = App } });
        await world.UntilCachedAsync<Endpoints>(_ => true);
        var uid = world.All<Endpoints>()[0].Uid;

        await world.DeleteAsync(service);

        await world.Api.UntilAsync(() => world.All<Endpoints>().Count == 0, "the deletion");
        var deletion = world.Api.Writes.First(w => w.Contains("DELETE /api/v1/namespaces/default/endpoints", StringComparison.Ordinal));
        Assert.Contains(uid, deletion, StringComparison.Ordinal);
    }

    [Fact]
    public async Task EndpointsOfAUserAreDeletedWithTheirServiceUnlessTheyAreWrittenAfterwards()
    {
        await using var world = new ControllerWorld(Composed.ForTenants, paused: true);
        await world.CreateAsync(FirstNode);
        var replaced = await world.CreateAsync(new Service { Metadata = Named("replaced"), Spec = new ServiceSpec() });
        var gone = await world.CreateAsync(new Service { Metadata = Named("gone"), Spec = new ServiceSpec() });
        await world.CreateAsync(new Endpoints { Metadata = Named("gone") });
        await world.UntilCachedAsync<Service>(s => s.Name == "gone");

        await world.DeleteAsync(replaced);
        await world.CreateAsync(new Endpoints { Metadata = Named("replaced") });
        await world.DeleteAsync(gone);
        await world.UntilCachedAsync<Endpoints>(e => e.Name == "replaced");
        world.Resume();

        await world.Api.UntilAsync(() => world.All<Endpoints>().All(e => e.Name != "gone"), "the deletion");
        await UntilReconciledAsync(world, "marker");
        Assert.Contains(world.All<Endpoints>(), e => e.Name == "replaced");
    }

    /// <summary>As after a restore of the store to a time before the Service was created.</summary>
    [Fact]
    public async Task EndpointsOfAUserAreKeptIfTheirServiceIsOnlyMissingFromAList()
    {
        await using var world = new ControllerWorld(Composed.ForTenants);
        await world.CreateAsync(FirstNode);
        await world.CreateAsync(new Endpoints { Metadata = Named("db") });
        var service = await world.CreateAsync(new Service { Metadata = Named("db"), Spec = new ServiceSpec() });
        await UntilReconciledAsync(world, "before");
        await world.LagAsync("services");

        await world.DeleteAsync(service);
        world.Api.LoseEvents();
        await UntilReconciledAsync(world, "listed");
        await UntilReconciledAsync(world, "after");

        Assert.Contains(world.All<Endpoints>(), e => e.Name == "db");
    }

    /// <summary>Waits for the Endpoints of another Service, which is queued after all earlier work.</summary>
    private static async Task UntilReconciledAsync(ControllerWorld world, string marker)
    {
        await world.CreateAsync(new Service { Metadata = Named(marker), Spec = new ServiceSpec { Selector = App } });
        await world.UntilCachedAsync<Endpoints>(e => e.Name == marker);
        await world.UntilIdleAsync("endpoints-controller");
    }

    private static ObjectMeta Named(string name) => new() { Namespace = "default", Name = name, Labels = App };

    private static Task UntilEndpointsAsync(ControllerWorld world, params string[] pods) => world.Api.UntilAsync(
        () => world.All<EndpointSlice>().SelectMany(s => s.Endpoints ?? []).Select(e => e.TargetRef!.Name).ToHashSet().SetEquals(pods)
            && world.All<Endpoints>().SelectMany(e => e.Subsets ?? []).Sum(s => s.Addresses?.Count) == pods.Length,
        $"the endpoints {string.Join(", ", pods)}");
}
