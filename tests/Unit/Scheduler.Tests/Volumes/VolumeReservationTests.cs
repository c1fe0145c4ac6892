using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins.Volumes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests.Volumes;

/// <summary>The only node has one local volume, which fits the claims <c>data</c> and <c>other</c>.</summary>
public sealed class VolumeReservationTests : IDisposable
{
    private static readonly PersistentVolume Local = Make.Volume("pv", "local", node: "a");
    private readonly World _world = new World().Nodes(Make.Node("a"));

    public VolumeReservationTests()
    {
        Storage.Put(Make.Class("local", "kubernetes.io/no-provisioner"));
        Storage.Put(Local);
        Storage.Put(Make.Claim("data", "local"));
        Storage.Put(Make.Claim("other", "local"));
    }

    private FakeStorage Storage => _world.Storage;

    public void Dispose() => _world.Dispose();

    /// <summary>The volume binder removes a reference with this annotation if the claim gets another volume, but keeps a user's.</summary>
    [Theory]
    [InlineData(false, "yes")]
    [InlineData(true, null)]
    public async Task A_volume_is_marked_as_bound_by_a_controller_unless_a_user_has_reserved_it(bool reservedByUser, string? mark)
    {
        Storage.Put(Local with
        {
            Metadata = Local.Metadata! with { Annotations = new Dictionary<string, string> { ["team"] = "db" } },
            Spec = Local.Spec! with { ClaimRef = reservedByUser ? new() { Namespace = "default", Name = "data" } : null },
        });

        Assert.Equal("a", await _world.ScheduleAsync(Make.Pod("p").Using("data")));

        var written = _world.Cache.Snapshot().Storage.Volumes.Get("pv")!;
        Assert.Equal(("claim-data", "db"), (written.Spec!.ClaimRef!.Uid, written.Annotations["team"]));
        Assert.Equal(mark, written.Annotations.GetValueOrDefault(VolumeAnnotations.BoundByController));
    }

    [Fact]
    public async Task A_volume_is_free_again_when_its_pod_is_not_bound()
    {
        var (plugin, state, pod) = (new VolumeBinding(_world.Context()), new CycleState(), Make.Info(Make.Pod("p").Using("data")));
        plugin.PreFilter(state, pod, _world.Cache.Snapshot());
        Assert.True(plugin.Reserve(state, pod, "a").IsSuccess);
        Assert.Null(await _world.ScheduleAsync(Make.Pod("during").Using("other")));

        plugin.Unreserve(state, pod, "a");

        Assert.Equal("a", await _world.ScheduleAsync(Make.Pod("after").Using("other")));
    }

    [Fact]
    public async Task The_message_names_both_an_unreachable_and_a_missing_volume()
    {
        Storage.Put(Make.Volume("far", node: "b"));
        Storage.Bind(Make.Claim("bound"), "far");
        Assert.Null(await _world.ScheduleAsync(Make.Pod("p").Using("bound", "data", "other")));
        Assert.Contains(
            "1 node(s) didn't find available persistent volumes to bind, 1 node(s) didn't match PersistentVolume's node affinity",
            _world.Statuses[^1].Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_message_says_who_creates_the_claim_of_an_ephemeral_volume()
    {
        var pod = Make.Pod("p");
        pod = pod with { Spec = pod.Spec! with { Volumes = [new Volume { Name = "tmp", Ephemeral = new() }] } };
        Assert.Null(await _world.ScheduleAsync(pod));
        Assert.Contains("waiting for ephemeral volume controller to create the persistentvolumeclaim \"p-tmp\"",
            _world.Statuses[^1].Message, StringComparison.Ordinal);
    }
}
