using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.DeviceTaintEviction;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControllerManager.Tests.Controllers.DeviceTaintEviction;

public sealed class DeviceTaintEvictionTests
{
    private static readonly DateTimeOffset Added = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DeviceRequestAllocationResult Hot = new() { Driver = "d", Pool = "p", Device = "hot" };

    [Theory]
    [InlineData("NoSchedule", "other", "NoExecute", null, null)]
    [InlineData("NoExecute", "other", "NoExecute", null, 0)]
    [InlineData("NoExecute", "heat", "NoExecute", null, null)]
    [InlineData("NoExecute", "heat", "NoExecute", 30, 30)]
    [InlineData("NoExecute", "", "NoExecute", -5, 0)]
    [InlineData("NoExecute", "heat", "", null, 0)]
    public void Tolerations_decide_the_time(string effect, string key, string tolerated, int? seconds, int? expected)
    {
        var device = Hot with { Tolerations = [new() { Key = key, Operator = "Exists", Effect = tolerated, TolerationSeconds = seconds }] };
        Assert.Equal(expected, (int?)(DeviceEvictionDeadline.For(device, [Slice(effect)]) - Added)?.TotalSeconds);
    }

    [Fact]
    public void Taints_of_an_older_generation_do_not_count() =>
        Assert.Null(DeviceEvictionDeadline.For(Hot, [Slice("NoExecute"), Slice("None", generation: 2)]));

    [Fact]
    public async Task Only_the_pod_of_the_tainted_device_is_deleted()
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["device-taint-eviction-controller"] } });
        foreach (var name in (string[])["cool", "hot"])
        {
            var pod = await world.CreateAsync(new Pod
            {
                Metadata = Named(name) with { Finalizers = ["example.com/keep"] },
                Spec = new() { Containers = [new() { Name = "c" }], ResourceClaims = [new() { Name = "gpu", ResourceClaimName = name }] },
            });
            var allocation = new AllocationResult { Devices = new() { Results = [Hot with { Device = name }] } };
            await world.CreateAsync(new ResourceClaim
            {
                Metadata = Named(name),
                Status = new() { Allocation = allocation, ReservedFor = [DeviceClaims.Consumer(pod)] },
            });
        }

        await world.CreateAsync(Slice("NoExecute"));

        await world.UntilMetricAsync("device_taint_eviction_controller_pod_deletions_total 1");
        var evicted = Assert.Single(world.All<Pod>(), pod => pod.IsBeingDeleted);
        Assert.Equal(("hot", "DeletionByDeviceTaintManager"), (evicted.Name, evicted.Condition(DisruptionTarget.Type)?.Reason));
    }

    private static ResourceSlice Slice(string effect, int generation = 1) => new()
    {
        Metadata = new() { Name = "slice" },
        Spec = new()
        {
            Driver = "d",
            Pool = new() { Name = "p", Generation = generation },
            Devices =
                [new() { Name = "cool" }, new() { Name = "hot", Taints = [new() { Key = "heat", Effect = effect, TimeAdded = Added }] }],
        },
    };

    private static ObjectMeta Named(string name) => new() { Namespace = "default", Name = name };
}
