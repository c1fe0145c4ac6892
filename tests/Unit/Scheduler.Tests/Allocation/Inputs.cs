using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Scheduler.Tests.Allocation;

/// <summary>Builds the inputs of the allocator. The driver is <c>d.io</c>, the class <c>gpu</c> and the node <c>n</c>.</summary>
internal static class Inputs
{
    public static Node TheNode { get; } =
        new() { Metadata = new() { Name = "n", Labels = new Dictionary<string, string> { ["rack"] = "1", ["zone"] = "1" } } };

    public static DeviceClass TheClass { get; } = new()
    {
        Metadata = new() { Name = "gpu" },
        Spec = new() { Selectors = Selectors("device.driver == 'd.io'"), Config = [new() { Opaque = new() { Driver = "class" } }] },
    };

    public static DeviceConstraint SameGroup { get; } = new() { MatchAttribute = "d.io/group" };

    public static DeviceConstraint OtherGroups { get; } = new() { DistinctAttribute = "d.io/group" };

    public static Dictionary<string, T> Memory<T>(T value) => new() { ["memory"] = value };

    public static DeviceSelector[]? Selectors(string? text) => text is null ? null : [new() { Cel = new() { Expression = text } }];

    public static Device Gpu(int index, int? group = null)
    {
        var attributes = new Dictionary<string, DeviceAttribute> { ["index"] = new() { IntValue = index } };
        if (group is not null) attributes["group"] = new() { IntValue = group };
        return new Device { Name = $"g{index}", Attributes = attributes };
    }

    public static Device[] Gpus(int count, int perGroup = 4) => [.. Enumerable.Range(0, count).Select(i => Gpu(i, i / perGroup))];

    public static Device Consuming(this Device device, string set, int amount) =>
        device with { ConsumesCounters = [new() { CounterSet = set, Counters = Memory(new Counter { Value = Amount(amount) }) }] };

    public static Device Shared(this Device device, int amount, CapacityRequestPolicy? policy = null) => device with
    {
        AllowMultipleAllocations = true,
        Capacity = Memory(new DeviceCapacity { Value = Amount(amount), RequestPolicy = policy }),
    };

    public static Quantity Amount(int amount) => Quantity.FromValue(amount);

    public static ResourceSlice Slice(IEnumerable<Device> devices, string name = "s", string pool = "p", int of = 1, int generation = 1) =>
        new()
        {
            Metadata = new() { Name = name },
            Spec = new()
            {
                Driver = "d.io",
                NodeName = "n",
                Pool = new() { Name = pool, Generation = generation, ResourceSliceCount = of },
                Devices = [.. devices],
            },
        };

    public static ResourceSlice Edit(this ResourceSlice slice, Func<ResourceSliceSpec, ResourceSliceSpec> edit) =>
        slice with { Spec = edit(slice.Spec!) };

    /// <summary>A pool with the counter sets <c>a</c> and <c>b</c>.</summary>
    public static ResourceSlice[] Partitioned(IEnumerable<Device> devices, int total)
    {
        var set = new CounterSet { Name = "a", Counters = Memory(new Counter { Value = Amount(total) }) };
        return [Slice(devices, of: 2), Slice([], "sets", of: 2).Edit(s => s with { SharedCounters = [set, set with { Name = "b" }] })];
    }

    /// <param name="count">Zero asks for all devices.</param>
    public static DeviceRequest Ask(int count = 1, string? selector = null, string name = "r", int? memory = null) => new()
    {
        Name = name,
        Exactly = new()
        {
            DeviceClassName = "gpu",
            AllocationMode = count == 0 ? "All" : "ExactCount",
            Count = count == 0 ? null : count,
            Selectors = Selectors(selector),
            Capacity = memory is { } amount ? new() { Requests = Memory(Amount(amount)) } : null,
        },
    };

    public static DeviceRequest FirstOf(string name, params IEnumerable<DeviceRequest> options) => new()
    {
        Name = name,
        FirstAvailable = [.. options.Select(o => o.Exactly!).Select((e, i) => new DeviceSubRequest
        {
            Name = $"s{i}", DeviceClassName = e.DeviceClassName, AllocationMode = e.AllocationMode, Count = e.Count,
            Selectors = e.Selectors, Capacity = e.Capacity, Tolerations = e.Tolerations,
        })],
    };

    public static ResourceClaim Claim(IEnumerable<DeviceRequest> requests, params DeviceConstraint[] constraints) => new()
    {
        Metadata = new() { Namespace = "ns", Name = "c" },
        Spec = new() { Devices = new() { Requests = [.. requests], Constraints = constraints } },
    };

    public static AllocationResult Holding(int index, int? share = null) => new()
    {
        Devices = new()
        {
            Results =
            [
                new()
                {
                    Driver = "d.io", Pool = "p", Device = $"g{index}", ShareID = share is null ? null : "share",
                    ConsumedCapacity = share is { } amount ? Memory(Amount(amount)) : null,
                },
            ],
        },
    };

    public static SliceIndex IndexOf(params ResourceSlice[] slices) => slices.Aggregate(SliceIndex.Empty, (index, s) => index.With(s));

    public static AllocationOutcome Allocate(ResourceSlice[] slices, ResourceClaim claim, params AllocationResult[] held) =>
        Allocate(IndexOf(slices), [claim], held);

    /// <summary>The time limit is 20,000 readings of the clock, so it measures work.</summary>
    public static AllocationOutcome Allocate(
        SliceIndex slices, ResourceClaim[] claims, IEnumerable<AllocationResult> held, SelectorCache? selectors = null) =>
        new Allocator(claims, name => name == "gpu" ? TheClass : null, slices, selectors ?? new())
        {
            Time = new CountingClock(),
            TimeLimit = TimeSpan.FromSeconds(20),
        }.Allocate(TheNode, held.Aggregate(AllocatedDevices.Empty, (all, one) => all.With(one)));

    /// <summary>The picks as <c>request=device</c>, or the reason. Verdicts that are not about the node are named.</summary>
    public static string Text(this AllocationOutcome outcome) => outcome.Verdict switch
    {
        AllocationVerdict.Allocated =>
            string.Join(' ', outcome.Results.SelectMany(r => r.Devices!.Results ?? []).Select(r => $"{r.Request}={r.Device}")),
        AllocationVerdict.Unsatisfiable => outcome.Reason,
        _ => $"{outcome.Verdict}: {outcome.Reason}",
    };

    private sealed class CountingClock : TimeProvider
    {
        private long _readings;

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => _readings++;
    }
}
