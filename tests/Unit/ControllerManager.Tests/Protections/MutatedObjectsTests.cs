using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Protections;

/// <summary>Controllers back off if a mutating webhook makes their new objects unrecognizable, and only then.</summary>
public sealed class MutatedObjectsTests
{
    private static readonly ObjectMeta Web = new() { Namespace = "default", Name = "web" };

    private static readonly DaemonSet Daemons = new()
    {
        Metadata = Web,
        Spec = new() { Selector = new() { MatchLabels = App }, Template = Template("v1") },
    };

    [Fact]
    public async Task A_DaemonSet_backs_off_if_its_pods_lose_their_node()
    {
        await using var world = World("Pod", pod => pod["spec"]!.AsObject().Remove("affinity"));
        await world.CreateAsync(new Node { Metadata = new() { Name = "a" } });
        await world.CreateAsync(Daemons);
        await AssertBacksOffAsync(world, "pods");
    }

    [Fact]
    public async Task A_DaemonSet_that_backs_off_for_one_node_creates_pods_for_the_others()
    {
        await using var world = World("Pod", pod =>
        {
            if (IsFor(pod, "a")) pod["spec"]!.AsObject().Remove("affinity");
        });
        await world.CreateAsync(new Node { Metadata = new() { Name = "a" } });
        await world.CreateAsync(Daemons);
        await AssertBacksOffAsync(world, "pods");

        await world.CreateAsync(new Node { Metadata = new() { Name = "b" } });

        await world.Api.UntilAsync(() => world.Pods.Any(pod => IsFor(pod, "b")), "the pod of the new node");

        static bool IsFor(JsonObject pod, string node) =>
            pod["spec"]!["affinity"]?.ToJsonString().Contains($"[\"{node}\"]", StringComparison.Ordinal) == true;
    }

    [Fact]
    public async Task A_DaemonSet_does_not_back_off_if_its_pods_get_a_sidecar_and_another_image()
    {
        await using var world = World("Pod",
            pod => pod["spec"]!["containers"] = JsonNode.Parse("""[{"name":"c","image":"mirror/v1"},{"name":"proxy"}]"""));
        for (var i = 0; i < 8; i++) await world.CreateAsync(new Node { Metadata = new() { Name = $"n{i}" } });
        await world.CreateAsync(Daemons);
        await world.Api.UntilAsync(() => world.Pods.Count == 8 || HasBackedOff(world), "all pods");
        Assert.False(HasBackedOff(world));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_Deployment_backs_off_if_its_ReplicaSets_get_another_template_or_other_labels(bool changesTemplate)
    {
        await using var world = World("ReplicaSet", set =>
        {
            if (changesTemplate) set["spec"]!["template"]!["spec"]!["containers"]![0]!["image"] = "mirror/v1";
            else set["metadata"]!["labels"] = new JsonObject { ["team"] = "a" };
        });
        await world.CreateAsync(Deployment(0, "v1"));
        await AssertBacksOffAsync(world, "replicasets");
    }

    [Fact]
    public async Task A_Service_backs_off_if_its_slices_lose_their_owner()
    {
        await using var world = World("EndpointSlice", slice => slice["metadata"]!.AsObject().Remove("ownerReferences"));
        await world.CreateAsync(new Service { Metadata = Web, Spec = new() { Selector = App } });
        await AssertBacksOffAsync(world, "endpointslices");
    }

    /// <summary>Its clock is too slow for a back-off to end during a test.</summary>
    private static ControllerWorld World(string kind, Action<JsonObject> mutate)
    {
        var world = new ControllerWorld(Composed.ForTenants,
            time: new FakeTimeProvider(Now) { AutoAdvanceAmount = TimeSpan.FromTicks(1) });
        world.Api.OnWrite = (type, o) => { if (type.Kind == kind) mutate(o); };
        return world;
    }

    private static bool HasBackedOff(ControllerWorld world) =>
        world.All<Event>().Any(e => e.Message?.Contains("back-off: ", StringComparison.Ordinal) == true);

    private static async Task AssertBacksOffAsync(ControllerWorld world, string plural)
    {
        await world.Api.UntilAsync(() => HasBackedOff(world) || Creations() > 10, "the back-off");
        Assert.InRange(Creations(), 1, 10);

        int Creations() => world.Api.Writes.Count(
            w => w.Contains(" POST ", StringComparison.Ordinal) && w.Contains($"/default/{plural} ", StringComparison.Ordinal));
    }
}
