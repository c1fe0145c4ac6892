using System.Runtime.CompilerServices;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins.Volumes;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Scheduler.Tests.Volumes;

public sealed class VolumeBindingTests : IDisposable
{
    private readonly World _world = new World().Nodes(Make.Node("a"), Make.Node("b"));

    private FakeStorage Storage => _world.Storage;

    private string LastMessage => _world.Statuses[^1].Message;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_pod_waits_for_its_claim_and_for_nothing_else()
    {
        Assert.Null(await _world.ScheduleAsync(Make.Pod("p").Using("data")));
        Assert.Equal("0/2 nodes are available: persistentvolumeclaim \"data\" not found. not found", LastMessage);
        Storage.Put(Make.Claim("other"));
        Assert.Equal(1, _world.Queue.Count(QueuePlace.Unschedulable));
        await PutAsync(Make.Claim("data"));
        Assert.Contains("pod has unbound immediate PersistentVolumeClaims", LastMessage);
        Storage.Put(Make.Volume("pv", node: "b"));
        Storage.Bind(Make.Claim("data"), "pv");
        await LaterAsync();
        Assert.Equal("b", _world.Bound["p"]);
        Assert.Empty(Storage.Writes);
    }

    [Fact]
    public void A_cycle_sees_the_storage_of_its_snapshot()
    {
        Storage.Put(Make.Volume("pv", node: "b"));
        Storage.Bind(Make.Claim("data"), "pv");
        var before = _world.Cache.Snapshot();
        Storage.Watch!.Changed(ClusterEvent.Claim, Make.Claim("data"), isDeleted: true);

        Assert.Equal(PreFilterResult.Continue, PreFilter(before));
        Assert.NotEqual(PreFilterResult.Continue, PreFilter(_world.Cache.Snapshot()));

        PreFilterResult PreFilter(ClusterSnapshot snapshot) =>
            new VolumeBinding(_world.Context()).PreFilter(new CycleState(), PodInfo.Of(Make.Pod("p").Using("data")), snapshot);
    }

    [Fact]
    public async Task The_first_consumer_decides_where_a_volume_is_provisioned()
    {
        Storage.Put(Make.Class("fast"));
        Storage.Put(Make.Claim("data", "fast"));
        Assert.NotNull(await _world.ScheduleAsync(Make.Pod("p").Using("data")));
        Assert.Equal([$"data on {_world.Bound["p"]}"], Storage.Writes);
    }

    [Fact]
    public async Task A_claim_that_several_volumes_name_is_provisioned_once()
    {
        Storage.Put(Make.Class("fast"));
        Storage.Put(Make.Claim("data", "fast"));
        await _world.ScheduleAsync(Make.Pod("p").Using("data", "data"));
        Assert.Single(Storage.Writes);
    }

    [Fact]
    public void The_cost_of_filtering_a_node_does_not_grow_with_the_size_of_a_claim()
    {
        var many = Enumerable.Range(0, 1000).ToDictionary(i => $"k{i}", _ => "v");
        var claim = Make.Claim("data", "fast");
        Storage.Put(Make.Class("fast"));
        Storage.Put(claim with
        {
            Metadata = claim.Metadata! with { Annotations = many },
            Spec = claim.Spec! with { Selector = new() { MatchLabels = many } },
        });
        var (plugin, state, snapshot) = (new VolumeBinding(_world.Context()), new CycleState(), _world.Cache.Snapshot());
        var pod = Make.Info(Make.Pod("p").Using("data"));
        plugin.PreFilter(state, pod, snapshot);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 100; i++) Assert.True(plugin.Filter(state, pod, snapshot.Nodes[0]).IsSuccess);
        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / 100, 0, 5000);
    }

    [Fact]
    public async Task Existing_volumes_are_used_first_and_each_once()
    {
        Storage.Put(Make.Class("local", "kubernetes.io/no-provisioner"));
        Storage.Put(Make.Volume("small", "local", "1Gi", "b"));
        Storage.Put(Make.Volume("large", "local", "5Gi", "b"));
        Storage.Put(Make.Claim("two", "local", "2Gi"));
        Storage.Put(Make.Claim("one", "local", "1Gi"));
        Assert.Equal("b", await _world.ScheduleAsync(Make.Pod("p").Using("two", "one")));
        Assert.Equal(["small for one", "large for two"], Storage.Writes);
        Storage.Put(Make.Claim("three", "local", "1Gi"));
        Assert.Null(await _world.ScheduleAsync(Make.Pod("q").Using("three")));
        Assert.Contains("2 node(s) didn't find available persistent volumes to bind", LastMessage);
    }

    [Fact]
    public async Task A_volume_that_is_promised_to_a_waiting_pod_is_not_given_to_another()
    {
        Storage.Binds = false;
        Storage.Put(Make.Class("local", "kubernetes.io/no-provisioner"));
        Storage.Put(Make.Volume("pv", "local", node: "a"));
        Storage.Put(Make.Claim("first", "local"));
        Storage.Put(Make.Claim("second", "local"));
        _world.Watch.PodAdded(Make.Pod("p").Using("first"));
        var binding = await _world.ScheduleNextAsync();
        Assert.Null(await _world.ScheduleAsync(Make.Pod("q").Using("second")));
        Assert.False(binding.IsCompleted);
        Storage.Bind(Make.Claim("first", "local"), "pv");
        await binding;
        Assert.Equal("a", _world.Bound["p"]);
    }

    [Fact]
    public async Task A_volume_that_was_reserved_by_an_earlier_attempt_is_taken()
    {
        var claim = Make.Claim("data", "local");
        var volume = Make.Volume("pv", "local", node: "a");
        Storage.Put(Make.Class("local", "kubernetes.io/no-provisioner"));
        Storage.Put(claim);
        Storage.Put(volume with
        {
            Spec = volume.Spec! with { ClaimRef = new ObjectReference { Namespace = "default", Name = "data", Uid = claim.Metadata!.Uid } },
        });
        _world.Watch.PodAdded(Make.Pod("p").Using("data"));
        var binding = await _world.ScheduleNextAsync();
        await binding.WaitAsync(TimeSpan.FromMinutes(5));
        Assert.Equal("a", _world.Bound["p"]);
    }

    /// <summary>A volume that a node has provisioned for the claim must not attract the pod, because the node may be stolen.</summary>
    [Theory]
    [InlineData("pvc-earlier", "a")]
    [InlineData("pvc-claim-data", null)]
    [InlineData("pvc-claim-data-a", null)]
    public async Task A_reserved_volume_is_taken_unless_it_was_provisioned_for_the_claim(string name, string? node)
    {
        var volume = Make.Volume(name, "local", node: "a");
        var annotations = new Dictionary<string, string> { [VolumeAnnotations.ProvisionedBy] = VolumeAnnotations.LocalProvisioner };
        Storage.Put(Make.Class("local", "kubernetes.io/no-provisioner"));
        Storage.Put(Make.Claim("data", "local"));
        Storage.Put(volume with
        {
            Metadata = volume.Metadata! with { Annotations = annotations },
            Spec = volume.Spec! with { ClaimRef = new ObjectReference { Namespace = "default", Name = "data", Uid = "claim-data" } },
        });
        Assert.Equal(node, await _world.ScheduleAsync(Make.Pod("p").Using("data")));
    }

    [Fact]
    public async Task Events_are_not_kept_while_a_pod_waits_for_its_volume()
    {
        Storage.Binds = false;
        Storage.Put(Make.Class("fast"));
        Storage.Put(Make.Claim("data", "fast"));
        _world.Watch.PodAdded(Make.Pod("p").Using("data"));
        var binding = await _world.ScheduleNextAsync();
        var other = NoteChangeOfAnotherPod();
        GC.Collect();
        Assert.False(other.IsAlive);
        Assert.False(binding.IsCompleted);

        [MethodImpl(MethodImplOptions.NoInlining)]
        WeakReference NoteChangeOfAnotherPod()
        {
            var pod = Make.Info(Make.Pod("other"));
            _world.Queue.Note(new ClusterChange(ClusterEvent.PodUpdated, Pod: pod));
            return new WeakReference(pod);
        }
    }

    [Fact]
    public async Task Waiting_for_a_volume_ends_after_the_timeout()
    {
        Storage.Binds = false;
        Storage.Put(Make.Class("fast"));
        Storage.Put(Make.Claim("data", "fast"));
        _world.Watch.PodAdded(Make.Pod("p").Using("data"));
        var binding = await _world.ScheduleNextAsync();
        while (!binding.IsCompleted)
        {
            _world.Time.Advance(TimeSpan.FromMinutes(11));
            await Task.Yield();
        }

        await binding;
        Assert.Equal("running PreBind plugin \"VolumeBinding\": binding volumes: context deadline exceeded", LastMessage);
        Assert.Empty(_world.Cache.Snapshot().Nodes.SelectMany(n => n.Pods));
    }

    [Fact]
    public async Task A_provisioner_that_gives_up_sends_the_pod_back()
    {
        Storage.Binds = false;
        Storage.Put(Make.Class("fast"));
        Storage.Put(Make.Claim("data", "fast"));
        _world.Watch.PodAdded(Make.Pod("p").Using("data"));
        var binding = await _world.ScheduleNextAsync();
        while (Storage.Writes.IsEmpty) await Task.Yield();
        Storage.Put(Make.Claim("data", "fast"));
        await binding;
        Assert.EndsWith("provisioning failed for PVC \"data\"", LastMessage, StringComparison.Ordinal);
        Storage.Binds = true;
        await LaterAsync();
        Assert.True(_world.Bound.ContainsKey("p"));
    }

    [Theory]
    [InlineData("elsewhere", "2 node(s) didn't match PersistentVolume's node affinity")]
    [InlineData("gone", "persistentvolume \"pv\" not found")]
    [InlineData("lost", "persistentvolumeclaim \"data\" bound to non-existent persistentvolume \"pv\"")]
    [InlineData("deleted", "persistentvolumeclaim \"data\" is being deleted")]
    [InlineData("full", "2 node(s) did not have enough free storage")]
    [InlineData("topology", "2 node(s) didn't find available persistent volumes to bind")]
    public async Task The_message_says_what_is_wrong(string what, string message)
    {
        Storage.Put(what == "topology" ? Make.Class("fast") with { AllowedTopologies = [ZoneX] } : Make.Class("fast"));
        if (what == "elsewhere") Storage.Put(Make.Volume("pv", node: "c"));
        Storage.Put(new CSIDriver { Metadata = new() { Name = "example.com/disk" }, Spec = new() { StorageCapacity = what == "full" } });
        var claim = Make.Claim("data", "fast");
        Storage.Put(what switch
        {
            "full" or "topology" => claim,
            "lost" => Make.Bound(claim, "pv") with { Status = new PersistentVolumeClaimStatus { Phase = "Lost" } },
            "deleted" => claim with { Metadata = claim.Metadata! with { DeletionTimestamp = DateTimeOffset.UnixEpoch } },
            _ => Make.Bound(claim, "pv"),
        });
        Assert.Null(await _world.ScheduleAsync(Make.Pod("p").Using("data")));
        Assert.Contains(message, LastMessage);
    }

    [Fact]
    public async Task A_node_with_room_for_the_volume_is_chosen()
    {
        _world.Nodes(Make.Node("c", labels: new() { ["zone"] = "x" }));
        Storage.Put(Make.Class("fast"));
        Storage.Put(new CSIDriver { Metadata = new() { Name = "example.com/disk" }, Spec = new() { StorageCapacity = true } });
        Storage.Put(Make.Claim("data", "fast", "2Gi"));
        Assert.Null(await _world.ScheduleAsync(Make.Pod("p").Using("data")));
        Storage.Put(new CSIStorageCapacity
        {
            Metadata = new() { Name = "c", Namespace = "kube-system" },
            StorageClassName = "fast",
            Capacity = new Quantity("5Gi"),
            NodeTopology = new() { MatchLabels = new Dictionary<string, string> { ["zone"] = "x" } },
        });
        await LaterAsync();
        Assert.Equal("c", _world.Bound["p"]);
    }

    private static TopologySelectorTerm ZoneX =>
        new() { MatchLabelExpressions = [new TopologySelectorLabelRequirement { Key = WellKnownLabels.Zone, Values = ["x"] }] };

    private Task PutAsync(PersistentVolumeClaim claim)
    {
        Storage.Put(claim);
        return LaterAsync();
    }

    private Task LaterAsync()
    {
        _world.Time.Advance(TimeSpan.FromSeconds(20));
        return _world.DrainAsync();
    }
}
