using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using static MiniKube.Scheduler.Tests.Allocation.Inputs;

namespace MiniKube.Scheduler.Tests.Allocation;

public sealed class AllocatorTests
{
    [Fact]
    public void Only_the_newest_generation_of_a_pool_counts_and_only_when_it_is_complete()
    {
        var (first, second) = (Slice([Gpu(1)], "a", of: 2, generation: 2), Slice([Gpu(2)], "b", of: 2, generation: 2));
        var updating = IndexOf(Slice([Gpu(0)]), second);
        Assert.EndsWith("while a resource pool of d.io is currently being updated", Text(updating, 1), StringComparison.Ordinal);
        Assert.Equal(
            "Error: claim ns/c, request r: asks for all devices, but resource pool d.io/p is currently being updated", Text(updating, 0));
        Assert.Equal("r=g1 r=g2", Text(updating.With(first), 0));
        Assert.Equal("r=g2", Text(updating.With(first.Edit(s => s with { NodeName = "other" })), 0));
        Assert.Equal("r=g0", Text(updating.Without(second), 0));
        Assert.Equal("r=g0 r=g3", Text(updating.With(Slice([Gpu(3)], "b", pool: "q")), 0));
        Assert.Empty(IndexOf(first).Without(first).PoolsOf(TheNode));

        static string Text(SliceIndex index, int count) => Allocate(index, [Claim([Ask(count)])], []).Text();
    }

    [Theory]
    [InlineData(0, "a", "duplicate device name g0")]
    [InlineData(1, "x", "counter set x not found")]
    public void An_invalid_pool_is_skipped_and_named(int index, string set, string problem)
    {
        var invalid = Partitioned([Gpu(0), Gpu(index).Consuming(set, 1)], 1);
        Assert.EndsWith($"is currently invalid ({problem})", Allocate(invalid, Claim([Ask()])).Text(), StringComparison.Ordinal);
        Assert.Equal("r=g5", Allocate([.. invalid, Slice([Gpu(5)], "t", "q")], Claim([Ask()])).Text());
    }

    [Theory]
    [InlineData("all", "")]
    [InlineData("n", "metadata.name=n")]
    [InlineData("all bound", "metadata.name=n")]
    [InlineData("rack all zone rack", "rack=1 zone=1")]
    [InlineData("rack n", "metadata.name=n")]
    [InlineData("other row zone", "zone=1")]
    public void The_result_selects_the_nodes_that_reach_all_devices(string reaches, string expected)
    {
        var devices = reaches.Split(' ').Select((reach, i) => reach switch
        {
            "all" or "bound" => Gpu(i) with { AllNodes = true, BindsToNode = reach == "bound" },
            "n" or "other" => Gpu(i) with { NodeName = reach },
            _ => Gpu(i) with { NodeSelector = HasLabel(reach) },
        }).ToList();
        Assert.Equal(expected, Selected([Slice(devices).Edit(s => s with { NodeName = null, PerDeviceNodeSelection = true })]));
        Assert.Equal(expected, Selected([.. devices.Select((d, i) => Slice([Gpu(i) with { BindsToNode = d.BindsToNode }], d.Name, d.Name)
            .Edit(s => s with { NodeName = d.NodeName, NodeSelector = d.NodeSelector, AllNodes = d.AllNodes }))]));

        static string Selected(ResourceSlice[] slices) => string.Join(' ',
            (Allocate(slices, Claim([Ask(0)])).Results[0].NodeSelector?.NodeSelectorTerms ?? [])
            .SelectMany(t => t.MatchFields ?? t.MatchExpressions!).Select(r => $"{r.Key}={r.Values![0]}"));
    }

    [Fact]
    public void Devices_with_binding_conditions_come_last_and_results_carry_conditions_and_tolerations()
    {
        var slow = Gpu(0) with { BindingConditions = ["Attached"], BindingFailureConditions = ["Failed"] };
        var request = Ask() with { Exactly = Ask(2).Exactly! with { Tolerations = [new() { Operator = "Exists" }] } };
        var last = Allocate([Slice([slow]), Slice([Gpu(1)], "t", "q")], Claim([request])).Results[0].Devices!.Results![1];
        Assert.Equal(["Attached"], last.BindingConditions);
        Assert.Equal(["Failed"], last.BindingFailureConditions);
        Assert.Equal(request.Exactly.Tolerations, last.Tolerations);
    }

    [Fact]
    public void Configuration_and_score_follow_the_chosen_subrequest()
    {
        string[][] targets = [[], ["a"], ["a/s0"], ["a/s1", "r"]];
        var devices = new DeviceClaim
        {
            Requests = [FirstOf("a", Ask(2), Ask(1)), Ask()],
            Config = [.. targets.Select(t => new DeviceClaimConfiguration { Requests = t, Opaque = new() { Driver = "claim" } })],
        };
        var outcome = Allocate([Slice(Gpus(2))], Claim([]) with { Spec = new() { Devices = devices } });
        Assert.Equal(7, outcome.Score);
        Assert.Equal(
            ["FromClass class ", "FromClaim claim ", "FromClaim claim a", "FromClaim claim "],
            outcome.Results[0].Devices!.Config!.Select(c => $"{c.Source} {c.Opaque!.Driver} {string.Join(',', c.Requests ?? [])}"));
    }

    [Theory]
    [InlineData("none", null, "20")]
    [InlineData("none", 3, "3")]
    [InlineData("range", null, "5")]
    [InlineData("range", 1, "2")]
    [InlineData("range", 6, "8")]
    [InlineData("range", 8, "8")]
    [InlineData("range", 9, null)]
    [InlineData("values", 5, "10")]
    [InlineData("values", 11, null)]
    public void A_share_is_rounded_up_by_the_policy(string kind, int? requested, string? consumed)
    {
        CapacityRequestPolicy? policy = kind switch
        {
            "range" => new() { Default = Amount(5), ValidRange = new() { Min = Amount(2), Step = Amount(3), Max = Amount(8) } },
            "values" => new() { Default = Amount(4), ValidValues = [Amount(4), Amount(10)] },
            _ => null,
        };
        var outcome = Allocate([Slice([Gpu(0).Shared(20, policy)])], Claim([Ask(memory: requested)]));
        var share = outcome.Results.SingleOrDefault()?.Devices!.Results![0];
        Assert.Equal(consumed, share?.ConsumedCapacity!["memory"].Text);
        Assert.Equal(consumed is not null, Guid.TryParse(share?.ShareID, out _));
    }

    [Fact]
    public void A_device_is_free_when_its_last_holder_is_gone_and_administrators_hold_nothing()
    {
        var admin = Allocate([Slice(Gpus(1))], Claim([Ask() with { Exactly = Ask().Exactly! with { AdminAccess = true } }]), Holding(0));
        var held = AllocatedDevices.Empty.With(admin.Results[0]).With(Holding(0)).With(Holding(0)).Without(Holding(0));
        Assert.NotNull(held.UseOf(new("d.io", "p", "g0")));
        Assert.Null(held.Without(Holding(0)).UseOf(new("d.io", "p", "g0")));
    }

    [Fact]
    public void A_claim_without_requests_is_allocated_for_all_nodes() => Assert.Null(Allocate([], Claim([])).Results[0].NodeSelector);

    private static NodeSelector HasLabel(string key) =>
        new() { NodeSelectorTerms = [new() { MatchExpressions = [new() { Key = key, Operator = "In", Values = ["1"] }] }] };
}
