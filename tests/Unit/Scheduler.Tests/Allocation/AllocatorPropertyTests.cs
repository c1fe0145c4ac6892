using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.Machinery.Api.Types.Devices;
using static MiniKube.Scheduler.Tests.Allocation.Inputs;

namespace MiniKube.Scheduler.Tests.Allocation;

public sealed class AllocatorPropertyTests
{
    private const int Seeds = 6000;

    /// <summary>So the allocator is sound and complete, and honors the order of prioritized lists.</summary>
    [Fact]
    public void The_allocator_finds_the_same_allocation_as_an_exhaustive_search()
    {
        var selectors = new SelectorCache();
        if (int.TryParse(Environment.GetEnvironmentVariable("MK_SIM_SEED"), out var only)) Compare(only, selectors);
        else Assert.InRange(Enumerable.Range(0, Seeds).Count(seed => Compare(seed, selectors)), Seeds / 4, Seeds * 3 / 4);
    }

    /// <summary>Returns whether the case has a solution.</summary>
    private static bool Compare(int seed, SelectorCache selectors)
    {
        var model = new RandomCase(new Random(seed)).Model();
        var claims = model.Requests.GroupBy(r => r[0].Claim)
            .Select(c => Claim(c.Select(RequestOf), [.. model.Constraints.Where(k => k.Claim == c.Key).Select(ConstraintOf)]));
        var held = model.Devices.Where(d => d.Held > 0).Select(d => Holding(d.Index, d.IsShared ? d.Held : null));

        var outcome = Allocate(IndexOf(Partitioned(model.Devices.Select(DeviceOf), model.CounterTotal)), [.. claims], held, selectors);

        var expected = model.First();
        var actual = outcome.Verdict == AllocationVerdict.Unsatisfiable ? null : outcome.Text();
        Assert.True(expected == actual, $"MK_SIM_SEED={seed}: expected {expected ?? "no allocation"}, got {outcome.Text()}");
        if (expected is null) Assert.StartsWith("claim c: request r", outcome.Reason, StringComparison.Ordinal);
        return expected is not null;
    }

    private static Device DeviceOf(ModelDevice model)
    {
        var device = Gpu(model.Index, model.Group).Shared(model.Memory) with
        {
            AllowMultipleAllocations = model.IsShared,
            Taints = [new() { Key = "hot", Effect = model.IsTainted ? "NoSchedule" : "None" }],
        };
        return model.Set is null ? device : device.Consuming(model.Set, model.Draw);
    }

    private static DeviceConstraint ConstraintOf(ModelConstraint model) =>
        (model.IsDistinct ? OtherGroups : SameGroup) with { Requests = model.Requests };

    private static DeviceRequest RequestOf(ModelOption[] options) =>
        options is [var only] ? Exactly(only) : FirstOf(options[0].Name.Split('/')[0], options.Select(Exactly));

    private static DeviceRequest Exactly(ModelOption model)
    {
        var selector = $"device.attributes['d.io'].index in [{string.Join(',', model.Selected)}]";
        var request = Ask(model.Count, selector, model.Name, model.Memory);
        DeviceToleration[] tolerations = model.Tolerates ? [new() { Key = "hot", Operator = "Exists" }] : [];
        return request with { Exactly = request.Exactly! with { AdminAccess = model.IsAdmin, Tolerations = tolerations } };
    }

    /// <summary>Each case uses only some features, because cases with all of them are rarely solvable.</summary>
    private sealed class RandomCase(Random random)
    {
        private readonly int _sharing = random.Next(3) * 40;
        private readonly int _counters = random.Next(2) * 90;
        private readonly int _unusual = random.Next(2) * 15;

        public ExhaustiveSearch Model()
        {
            var devices = Enumerable.Range(0, random.Next(4, 8)).Select(NextDevice).ToArray();
            var secondClaim = random.Next(1, 5);
            var requests = Enumerable.Range(0, random.Next(1, 5)).Select(i => NextRequest(i < secondClaim ? 0 : 1, $"r{i}")).ToArray();
            var names = requests.SelectMany(r => r).SelectMany(o => new[] { o.Name, o.Name.Split('/')[0] }).Distinct().ToList();
            var constraints = Enumerable.Range(0, random.Next(3))
                .Select(_ => new ModelConstraint(Chance(70) ? 0 : 1, Chance(40), [.. names.Where(_ => Chance(40))]));
            return new ExhaustiveSearch(devices, requests, [.. constraints], random.Next(3, 7));
        }

        private bool Chance(int percent) => random.Next(100) < percent;

        private ModelDevice NextDevice(int index) => new(
            index, Chance(_unusual) ? null : random.Next(3), Chance(_unusual), Chance(_sharing), random.Next(2, 5),
            Chance(_counters) ? (Chance(50) ? "a" : "b") : null, random.Next(1, 4), Chance(_unusual) ? random.Next(1, 3) : 0);

        private ModelOption[] NextRequest(int claim, string name) => Chance(30)
            ? [.. Enumerable.Range(0, random.Next(2, 4)).Select(i => NextOption(claim, $"{name}/s{i}"))]
            : [NextOption(claim, name) with { IsAdmin = Chance(2 * _unusual) }];

        private ModelOption NextOption(int claim, string name) => new(
            claim, name, Chance(_unusual) ? 0 : Math.Max(1, random.Next(4)), [.. Enumerable.Range(0, 7).Where(_ => Chance(70))], false,
            Chance(50), Chance(_sharing + 10) ? random.Next(1, 4) : null);
    }
}
