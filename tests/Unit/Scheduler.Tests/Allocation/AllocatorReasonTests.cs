using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.Machinery.Api.Types.Devices;
using static MiniKube.Scheduler.Tests.Allocation.Inputs;

namespace MiniKube.Scheduler.Tests.Allocation;

/// <summary>The large cases also test pruning: without it, they reach the limit of work that <see cref="Inputs"/> sets.</summary>
public sealed class AllocatorReasonTests
{
    private static readonly Dictionary<string, Func<AllocationOutcome>> Cases = new()
    {
        ["r needs 1 device but the node has none of class gpu"] = () =>
            Allocate([Slice(Gpus(1)).Edit(s => s with { Driver = "other.io" })], Claim([Ask()])),
        ["r needs 9 devices but the node has only 8 of class gpu"] = () => Allocate([Slice(Gpus(8))], Claim([Ask(9)])),
        ["r needs 5 devices but the node has only 4 of class gpu"] = () => Allocate([Slice(Gpus(4))], Claim([Ask(5)]), Holding(0)),
        ["r needs 2 devices but only 1 is available (1 in use; 6 rejected by selector `device.attributes['d.io'].index < 2`)"] = () =>
            Allocate([Slice(Gpus(8))], Claim([Ask(2, "device.attributes['d.io'].index\n  < 2")]), Holding(0), Holding(7)),
        ["r needs all matching devices but only 7 are available (1 in use)"] = () =>
            Allocate([Slice(Gpus(8))], Claim([Ask(0)]), Holding(3)),
        ["r needs 1 device but none is available (1 with untolerated taint hot)"] = () =>
            Allocate([Slice([Gpu(0) with { Taints = [new() { Key = "hot", Effect = "NoExecute" }] }])], Claim([Ask()])),
        ["r needs 1 device but none is available (1 with too little capacity left)"] = () =>
            Allocate([Slice([Gpu(0).Shared(4)])], Claim([Ask(memory: 2)]), Holding(0, 1), Holding(0, 2)),
        ["r needs 1 device but none is available (1 in use)"] = () => Allocate([Slice(Gpus(1))], Claim([Ask()]), Holding(0, share: 1)),
        ["r needs 1 device but none is available (1 without the attribute of matchAttribute d.io/group)"] = () =>
            Allocate([Slice([Gpu(0)])], Claim([Ask()], SameGroup)),
        ["r needs 17 devices but matchAttribute d.io/group allows only 16 of those available"] = () =>
            Allocate([Slice(Gpus(32, 16))], Claim([Ask(17)], SameGroup)),
        ["r needs 17 devices but distinctAttribute d.io/group allows only 16 of those available"] = () =>
            Allocate([Slice(Gpus(32, 2))], Claim([Ask(17)], OtherGroups)),
        ["r needs 17 devices but too little is left of shared counter memory"] = () =>
            Allocate(Partitioned(Gpus(32).Select((d, i) => d.Consuming("a", 100 + i)), 1800), Claim([Ask(17)])),
        ["r/s0 needs 33 devices but a claim can have at most 32 and request r/s1 needs 1 device but none is available "
            + "(40 rejected by selector `false`)"] = () => Allocate([Slice(Gpus(40))], Claim([FirstOf("r", Ask(33), Ask(1, "false"))])),
        ["r31 and the requests before it need 32 devices but too few are available for all of them"] = () =>
            Allocate([Slice(Gpus(31))], Claim(Many(32, Ask()))),
        ["r15 and the requests before it need 16 devices but too few are available for all of them"] = () =>
            Allocate([Slice(Gpus(15))], Claim(Many(16, FirstOf("r", Ask(), Ask(2), Ask())))),
        ["r24 and the requests before it need 25 devices but too few are available for all of them"] = () =>
            Allocate([Slice(Gpus(8).Select(d => d.Shared(7)))], Claim(Many(25, Ask(memory: 2)))),
        ["r1 and the requests before it need 18 devices but the available ones do not satisfy matchAttribute d.io/group"] = () =>
            Allocate([Slice(Gpus(32, 16))], Claim(Many(2, Ask(9)), SameGroup)),
        ["r2 cannot be met together with the requests before it under matchAttribute d.io/group"] = () =>
            Allocate(IndexOf(Slice(Gpus(32, 16))), [.. Many(3, Ask(9)).Select(r => Claim([r], SameGroup))], []),
    };

    public static TheoryData<string> Reasons => [.. Cases.Keys];

    [Theory]
    [MemberData(nameof(Reasons))]
    public void The_reason_names_what_is_missing(string reason) => Assert.Equal($"claim c: request {reason}", Cases[reason]().Text());

    [Fact]
    public void A_hard_search_ends_at_the_time_limit()
    {
        var requests = Enumerable.Range(0, 24).Select(i => Ask(name: $"r{i}", memory: i == 23 ? 1 : 40));
        Assert.Equal(
            "TimedOut: timed out trying to allocate devices",
            Allocate([Slice(Gpus(11).Select(d => d.Shared(100)))], Claim(requests)).Text());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(33)]
    public void More_than_32_devices_are_an_error(int count) => Assert.Equal(
        "Error: claim ns/c: number of requested devices 33 exceeds the claim limit of 32",
        Allocate([Slice(Gpus(33))], Claim([Ask(count)])).Text());

    [Fact]
    public void A_missing_class_is_an_error() => Assert.Equal(
        "Error: claim ns/c, request r: device class tpu does not exist",
        Allocate([], Claim([Ask() with { Exactly = new() { DeviceClassName = "tpu" } }])).Text());

    private static IEnumerable<DeviceRequest> Many(int count, DeviceRequest request) =>
        Enumerable.Range(0, count).Select(i => request with { Name = $"r{i}" });
}
