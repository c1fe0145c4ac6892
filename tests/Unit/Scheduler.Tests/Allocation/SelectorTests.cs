using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;
using static MiniKube.Scheduler.Tests.Allocation.Inputs;

namespace MiniKube.Scheduler.Tests.Allocation;

public sealed class SelectorTests
{
    private const string MissingKey =
        "Error: claim ns/c, request r: selector #0 on device d.io/p/g1: CEL runtime error: no such key: group. "
        + "consider using CEL optional chaining (.? followed by orValue()) or guarding the check with has() for optional fields";

    private static readonly Device Card = new()
    {
        Attributes = new Dictionary<string, DeviceAttribute>
        {
            ["model"] = new() { StringValue = "A100" },
            ["d.io/version"] = new() { VersionValue = "1.10.0" },
            ["other.io/fast"] = new() { BoolValue = true },
        },
        Capacity = Memory(new DeviceCapacity { Value = Quantity.Parse("80Gi") }),
    };

    [Theory]
    [InlineData("device.attributes['other.io'].fast", "True")]
    [InlineData("device.allowMultipleAllocations", "False")]
    [InlineData("device.capacity['d.io'].memory.compareTo(quantity('81920Mi')) == 0", "True")]
    [InlineData("cel.bind(a, device.attributes['d.io'], a.model == 'A100' && a.version.isGreaterThan(semver('1.9.0')))", "True")]
    [InlineData("cel.bind(a, 1, cel.bind(a, [2].map(x, x + a), a == [3]) && a == 1)", "True")]
    [InlineData("cel.bind(unused, device.attributes['d.io'].nope, true)", "True")]
    [InlineData("has(device.attributes['unknown.io'].model)", "False")]
    [InlineData("device.attributes['unknown.io'].?model.orValue('') == ''", "True")]
    [InlineData("'unknown.io' in device.attributes", "False")]
    [InlineData("'other.io' in device.attributes && size(device.attributes) == 2", "True")]
    [InlineData("cel.bind(a, device.attributes['unknown.io'].model, a == '')", "CEL runtime error: no such key: model. "
        + "consider using CEL optional chaining (.? followed by orValue()) or guarding the check with has() for optional fields")]
    [InlineData("device.attributes['d.io'].model", "CEL runtime error: CEL result of type string could not be converted to bool")]
    public void Selectors_that_the_API_server_accepts_are_evaluated(string expression, string expected)
    {
        Assert.Null(DeviceSelection.Check(FieldPath.Root, expression));
        var result = new CompiledSelector(expression).Evaluate("d.io", Card);
        Assert.Equal(expected, result.Error ?? result.IsMatch.ToString());
    }

    [Fact]
    public void The_cost_is_limited_when_a_selector_is_written_and_when_it_runs()
    {
        var loops = Enumerable.Range(0, 7).Aggregate("true", (body, i) => $"list.all(x{i}, {body})");
        var expression = $"cel.bind(list, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], {loops})";
        Assert.NotNull(DeviceSelection.Check(FieldPath.Root, expression));
        Assert.EndsWith("cost limit exceeded", new CompiledSelector(expression).Evaluate("d.io", Card).Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Other_expressions_do_not_have_bind() => Assert.False(CelEnvironment.Kubernetes.Compile("cel.bind(a, true, a)").IsSuccess);

    [Theory]
    [InlineData(1, "r=g0")]
    [InlineData(3, MissingKey)]
    [InlineData(0, MissingKey)]
    public void A_failing_selector_is_an_error_once_the_search_reaches_the_device(int count, string expected) => Assert.Equal(
        expected, Allocate([Slice([Gpu(0, 0), Gpu(1)])], Claim([Ask(count, "device.attributes['d.io'].group == 0")])).Text());

    [Fact]
    public void Remembered_results_do_not_outlive_a_change_of_the_slice()
    {
        var (index, selectors) = (IndexOf(Slice([Gpu(0, 0), Gpu(1, 1)])), new SelectorCache());
        ResourceClaim[] claims = [Claim([Ask(1, "device.attributes['d.io'].group == 1")])];
        Assert.Equal("r=g1", Allocate(index, claims, [], selectors).Text());
        Assert.Equal("r=g0", Allocate(index.With(Slice([Gpu(0, 1), Gpu(1, 0)])), claims, [], selectors).Text());
    }
}
