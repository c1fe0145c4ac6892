using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>Turns a claim into demands: looks up classes, compiles selectors, and assigns constraints.</summary>
/// <param name="position">Of the claim among those that are allocated together.</param>
internal sealed class ClaimReader(ResourceClaim claim, int position, Func<string, DeviceClass?> classes, SelectorCache selectors)
{
    public const int MaxSubrequests = 8;

    private const int MaxQuotedLength = 100;

    private readonly string _title = $"claim {claim.Namespace}/{claim.Name}";

    /// <summary>For each request, the demands that can meet it, best first.</summary>
    /// <exception cref="AllocationException">A class is missing, or the claim uses a feature of a later version.</exception>
    public IEnumerable<Demand[]> Requests()
    {
        var constraints = (claim.Spec?.Devices?.Constraints ?? []).Select(ConstraintOf).ToArray();
        foreach (var request in claim.Spec?.Devices?.Requests ?? [])
        {
            yield return request switch
            {
                { FirstAvailable: { Count: > 0 } list } =>
                    [.. list.Select((sub, i) => DemandOf(request, $"{request.Name}/{sub.Name}", sub, MaxSubrequests - i, constraints))],
                { Exactly: { } exact } => [DemandOf(request, request.Name, exact, 0, constraints)],
                _ => throw Error(request.Name, "missing device class name (unsupported request type?)"),
            };
        }
    }

    private static string Quote(string expression)
    {
        var line = string.Join(' ', expression.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return line.Length <= MaxQuotedLength ? $"`{line}`" : $"`{string.Concat(line.EnumerateRunes().Take(MaxQuotedLength))}...`";
    }

    private AttributeConstraint ConstraintOf(DeviceConstraint spec, int index) => new(
        spec.MatchAttribute ?? spec.DistinctAttribute
            ?? throw new AllocationException($"{_title}, constraint #{index}: empty constraint (unsupported constraint type?)"),
        spec);

    private Demand DemandOf(DeviceRequest request, string name, IDeviceDemand spec, int score, AttributeConstraint[] constraints)
    {
        if (spec.AllocationMode is not (null or "" or "ExactCount" or "All"))
            throw Error(name, $"unsupported count mode {spec.AllocationMode}");
        var deviceClass = classes(spec.DeviceClassName) ?? throw Error(name, $"device class {spec.DeviceClassName} does not exist");
        return new Demand
        {
            Claim = position,
            ClaimName = claim.Name,
            RequestName = request.Name,
            Name = name,
            Spec = spec,
            Class = deviceClass,
            Score = score,
            Constraints = Array.FindAll(constraints, c => Demand.IsListed(c.Requests, request.Name, name)),
            Selectors =
            [
                .. Compile(deviceClass.Spec?.Selectors, $"class {deviceClass.Name}", Obstacle.OtherClass),
                .. Compile(spec.Selectors, $"{_title}, request {name}", null),
            ],
        };
    }

    private IEnumerable<DemandSelector> Compile(IReadOnlyList<DeviceSelector>? list, string owner, Obstacle? mismatch) =>
        (list ?? []).Select((selector, i) => selector.Cel is { Expression: var text }
            ? new DemandSelector(selectors.Get(text), $"{owner}: selector #{i}", mismatch ?? new($"rejected by selector {Quote(text)}"))
            : throw new AllocationException($"{owner}: selector #{i}: CEL expression empty (unsupported selector type?)"));

    private AllocationException Error(string request, string message) => new($"{_title}, request {request}: {message}");
}
