using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Hosting.Options;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests;

/// <summary>Without <c>--multi-tenant</c>, the controllers do what those of Kubernetes do.</summary>
public sealed class ProtectionsFlagTests
{
    private static readonly ObjectMeta Web = new() { Namespace = "default", Name = "web" };

    [Theory]
    [InlineData("--multi-tenant", "a/1 b/1 a/2", 16 * 1024 * 1024)]
    [InlineData("--protections=true", "a/1 b/1 a/2", 16 * 1024 * 1024)]
    [InlineData("--v=0", "a/1 a/2 b/1", int.MaxValue)]
    [InlineData("--multi-tenant --protections=false", "a/1 a/2 b/1", int.MaxValue)]
    [InlineData("--protections=false", "a/1 a/2 b/1", int.MaxValue)]
    public async Task The_flag_selects_the_order_of_work_and_the_size_of_responses(string flag, string order, int responseBytes)
    {
        var policy = FlagBinder.Bind<ControllerManagerOptions>("mk-controller-manager", flag.Split(' '), "MK_TEST").Options!.Process.Policy;
        var time = new FakeTimeProvider();
        var queue = new WorkQueue<string>(policy.NewQueueOrder(key => key[..1], time), time);

        foreach (var key in "a/1 a/2 b/1".Split(' ')) queue.Add(key);

        foreach (var key in order.Split(' ')) Assert.Equal(key, await queue.GetAsync(default));
        Assert.Equal(responseBytes, policy.Configure(new KubeClientOptions()).MaxResponseBytes);
    }

    [Theory]
    [InlineData(true, 100)]
    [InlineData(false, 200)]
    public async Task Only_protections_slow_down_an_object_that_keeps_changing(bool protections, int expected)
    {
        var time = new FakeTimeProvider();
        var queue = new WorkQueue<string>(Composed.Options(protections).Process.Policy.NewQueueOrder(_ => "", time), time);
        var runs = 0;

        for (queue.Add("a"); queue.Count > 0 && runs < 200; runs++)
        {
            queue.Done(await queue.GetAsync(default));
            queue.Add("a");
        }

        Assert.Equal(expected, runs);
    }

    [Theory]
    [InlineData("Background", 0)]
    [InlineData("Foreground", 0)]
    [InlineData("Orphan", 2)]
    public async Task Without_protections_a_Deployment_rolls_out_and_is_collected(string propagation, int left)
    {
        await using var world = new ControllerWorld(Composed.Options(protections: false));
        await world.CreateAsync(Deployment(2, "v1") with { Metadata = Web });
        await world.Api.UntilAsync(() => world.All<Deployment>() is [{ Status.AvailableReplicas: 2 }], "the rollout");
        await world.UntilCollectorHasSeenPodsAsync();
        await world.UntilCollectorHasSeenAsync(metadata => new ReplicaSet { Metadata = metadata, Spec = new() { Replicas = 0 } });

        await world.Client.Resource<Deployment>().DeleteAsync("default", "web", new() { PropagationPolicy = propagation }, default);

        await world.Api.UntilAsync(
            () => world.All<Deployment>().Count == 0 && world.Pods.Count == left && world.All<ReplicaSet>().Count == left / 2,
            "the collection");
        Assert.All(world.All<ReplicaSet>(), set => Assert.Empty(set.Metadata!.OwnerReferences ?? []));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_protections_orphan_a_dependent_that_no_watch_has_reported(bool protections)
    {
        await using var world = new ControllerWorld(Composed.Options(protections));
        var owner = await world.CreateAsync(new ConfigMap { Metadata = Web });
        await world.UntilCollectorHasSeenAsync(metadata => new Secret { Metadata = metadata });
        await world.LagAsync("secrets");
        await world.CreateAsync(new Secret { Metadata = Web with { OwnerReferences = [ControllerReference.To(owner)] } });

        await world.Client.Resource<ConfigMap>().DeleteAsync("default", "web", new() { PropagationPolicy = "Orphan" }, default);

        await world.Api.UntilAsync(() => world.All<ConfigMap>().Count == 0, "the deletion of the owner");
        Assert.Equal(protections, Assert.Single(world.All<Secret>()).Metadata!.OwnerReferences is null or []);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_protections_delay_the_replacement_of_slices_that_lose_their_owner(bool protections)
    {
        var time = new FakeTimeProvider(Now) { AutoAdvanceAmount = TimeSpan.FromTicks(1) };
        await using var world = new ControllerWorld(Composed.Options(protections), time: time);
        world.Api.OnWrite = (type, o) =>
        {
            if (type.Kind == nameof(EndpointSlice)) o["metadata"]!.AsObject().Remove("ownerReferences");
        };

        await world.CreateAsync(new Service { Metadata = Web, Spec = new() { Selector = App } });

        await world.Api.UntilAsync(() => HasBackedOff() || Creations() > 10, "a back-off or many slices");
        Assert.Equal(protections, HasBackedOff());

        bool HasBackedOff() =>
            world.All<Event>().Any(e => e.Message?.Contains("MiniKube's limit creation-backoff", StringComparison.Ordinal) == true);

        int Creations() => world.Api.Writes.Count(
            w => w.Contains(" POST ", StringComparison.Ordinal) && w.Contains("/default/endpointslices ", StringComparison.Ordinal));
    }
}
