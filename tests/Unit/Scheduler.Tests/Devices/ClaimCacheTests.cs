using MiniKube.ControlPlane.Scheduler.Devices;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Scheduler.Tests.Devices;

public sealed class ClaimCacheTests
{
    private readonly ClaimCache _cache = new();

    [Fact]
    public void A_late_response_does_not_bring_back_a_deleted_claim()
    {
        _cache.Apply(At("7"), isDeleted: true);
        _cache.Observe(At("6"));
        Assert.Empty(_cache.List());
    }

    [Fact]
    public void A_response_outlives_older_events_and_lists_but_not_a_newer_list()
    {
        _cache.Observe(At("10"));
        _cache.Apply(At("8"), isDeleted: false);
        _cache.Replace([], [], "9");
        Assert.Equal("10", Assert.Single(_cache.List()).ResourceVersion);
        _cache.Replace([], [], "11");
        Assert.Empty(_cache.List());
    }

    [Fact]
    public void The_list_of_a_restored_store_replaces_what_the_watch_has_seen()
    {
        _cache.Apply(At("10"), isDeleted: false);
        _cache.Replace([At("3")], [], "4");
        Assert.Equal("3", Assert.Single(_cache.List()).ResourceVersion);
    }

    [Fact]
    public void Binding_conditions_time_out_counting_from_the_allocation()
    {
        var (then, timeout) = (DateTimeOffset.UnixEpoch, TimeSpan.FromMinutes(10));
        var devices = new DeviceAllocationResult { Results = [new() { Device = "d", BindingConditions = ["Attached"] }] };
        var claim = At("1") with { Status = new() { Allocation = new() { Devices = devices, AllocationTimestamp = then } } };
        Assert.Equal(new BindingProgress(null, TimeSpan.FromMinutes(1)), ClaimUse.Progress(claim, timeout, then.AddMinutes(9)));
        Assert.Equal("device binding timeout: claim=c, device=d, pending=Attached",
            ClaimUse.Progress(claim, timeout, then + timeout).Failure);
    }

    private static ResourceClaim At(string version) => new() { Metadata = new() { Name = "c", Uid = "c", ResourceVersion = version } };
}
