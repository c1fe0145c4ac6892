using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Scheduler.Tests.Volumes;

/// <summary>Whether a pod gets the only node, if its claims still need volumes.</summary>
public sealed class ClaimPlacementTests : IDisposable
{
    private const string Driver = "example.com/disk";
    private readonly World _world = new World().Nodes(Make.Node("a"));

    public ClaimPlacementTests()
    {
        Storage.Put(Make.Class("fast"));
        Storage.Put(new CSIDriver { Metadata = new() { Name = Driver }, Spec = new() { PreventPodSchedulingIfMissing = true } });
        Storage.Put(Attaching(1));
        Storage.Put(Make.Claim("data", "fast"));
    }

    private FakeStorage Storage => _world.Storage;

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData("a", "a")]
    [InlineData("b", null)]
    public async Task A_claim_that_has_selected_a_node_allows_no_other(string selected, string? node)
    {
        var claim = Make.Claim("data", "fast");
        var annotations = new Dictionary<string, string> { [VolumeAnnotations.SelectedNode] = selected };
        Storage.Put(claim with { Metadata = claim.Metadata! with { Annotations = annotations } });
        Assert.Equal(node, await ScheduleAsync("p", "data"));
    }

    [Theory]
    [InlineData("1Gi", "a")]
    [InlineData("1023Mi", null)]
    public async Task The_maximum_volume_size_counts_before_the_capacity(string maximum, string? node)
    {
        Storage.Put(new CSIDriver { Metadata = new() { Name = Driver }, Spec = new() { StorageCapacity = true } });
        Storage.Put(new CSIStorageCapacity
        {
            Metadata = new() { Name = "pool", Namespace = "default" },
            StorageClassName = "fast",
            NodeTopology = new LabelSelector(),
            Capacity = new Quantity("1Ti"),
            MaximumVolumeSize = new Quantity(maximum),
        });
        Assert.Equal(node, await ScheduleAsync("p", "data"));
    }

    [Fact]
    public async Task Every_claim_needs_a_volume()
    {
        Storage.Put(Make.Class("local", "kubernetes.io/no-provisioner"));
        Storage.Put(Make.Claim("small", "local", "1Mi"));
        Assert.Null(await ScheduleAsync("p", "small", "data"));
    }

    [Fact]
    public async Task Volumes_that_are_not_provisioned_yet_count_toward_the_limit()
    {
        Storage.Put(Make.Claim("more", "fast"));
        Assert.Null(await ScheduleAsync("p", "data", "more"));
    }

    [Fact]
    public async Task An_attachment_without_a_pod_counts_toward_the_limit()
    {
        PutBound("left", Driver);
        PutBound("other", "example.com/other");
        Storage.Put(new VolumeAttachment
        {
            Metadata = new() { Name = "csi-1" },
            Spec = new() { NodeName = "a", Attacher = Driver, Source = new() { PersistentVolumeName = "left" } },
        });
        Assert.Null(await ScheduleAsync("p", "data", "other"));
    }

    [Fact]
    public async Task A_node_needs_the_driver_of_each_volume()
    {
        PutBound("other", "example.com/other");
        Storage.Put(new CSINode { Metadata = new() { Name = "a" }, Spec = new() { Drivers = [new() { Name = "example.com/other" }] } });
        Assert.Null(await ScheduleAsync("p", "data", "other"));
    }

    [Fact]
    public async Task A_driver_without_a_limit_attaches_any_number()
    {
        Storage.Put(Attaching(null));
        Assert.Equal("a", await ScheduleAsync("p", "data"));
    }

    [Fact]
    public async Task A_pod_gets_the_attachment_of_a_deleted_pod()
    {
        PutBound("old", Driver);
        var old = Make.Pod("old", node: "a").Using("old");
        _world.Watch.PodAdded(old);
        Assert.Null(await ScheduleAsync("p", "data"));
        _world.Watch.PodDeleted(old);
        _world.Time.Advance(TimeSpan.FromSeconds(5));
        await _world.DrainAsync();
        Assert.Equal("a", _world.Bound["p"]);
    }

    [Theory]
    [InlineData(true, "a")]
    [InlineData(false, null)]
    public async Task An_ephemeral_volume_uses_only_a_claim_of_its_own_pod(bool owned, string? node)
    {
        var pod = Make.Pod("p");
        var owner = new OwnerReference { Kind = "Pod", Name = "p", Uid = owned ? pod.Uid : "earlier", Controller = true };
        var claim = Make.Claim("p-scratch", "fast");
        Storage.Put(claim with { Metadata = claim.Metadata! with { OwnerReferences = [owner] } });
        pod = pod with { Spec = pod.Spec! with { Volumes = [new Volume { Name = "scratch", Ephemeral = new() }] } };
        Assert.Equal(node, await _world.ScheduleAsync(pod));
    }

    private static CSINode Attaching(int? most) => new()
    {
        Metadata = new() { Name = "a" },
        Spec = new() { Drivers = [new CSINodeDriver { Name = Driver, Allocatable = new VolumeNodeResources { Count = most } }] },
    };

    private Task<string?> ScheduleAsync(string pod, params string[] claims) => _world.ScheduleAsync(Make.Pod(pod).Using(claims));

    private void PutBound(string name, string driver)
    {
        var volume = Make.Volume(name);
        Storage.Put(volume with { Spec = volume.Spec! with { Csi = new() { Driver = driver, VolumeHandle = name } } });
        Storage.Bind(Make.Claim(name), name);
    }
}
