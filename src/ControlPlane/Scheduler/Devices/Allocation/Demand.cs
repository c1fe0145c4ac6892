using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>One way to meet a request: its <c>exactly</c>, or an entry of its <c>firstAvailable</c>.</summary>
internal sealed class Demand
{
    /// <summary>The position of the claim among those that are allocated together.</summary>
    public required int Claim { get; init; }

    public required string ClaimName { get; init; }

    public required string RequestName { get; init; }

    /// <summary><c>request</c> or <c>request/subrequest</c>.</summary>
    public required string Name { get; init; }

    public required IDeviceDemand Spec { get; init; }

    public required DeviceClass Class { get; init; }

    /// <summary>Those of the class come first.</summary>
    public required DemandSelector[] Selectors { get; init; }

    public required AttributeConstraint[] Constraints { get; init; }

    /// <summary>What choosing this entry of a prioritized list adds to the node's score.</summary>
    public required int Score { get; init; }

    public bool WantsAll => Spec.AllocationMode == "All";

    public bool IsAdmin => Spec is ExactDeviceRequest { AdminAccess: true };

    public IReadOnlyDictionary<string, Quantity>? Capacity =>
        (Spec is ExactDeviceRequest exact ? exact.Capacity : ((DeviceSubRequest)Spec).Capacity)?.Requests;

    /// <summary>Whether the <c>requests</c> of a constraint or configuration include a demand. An empty list includes all.</summary>
    public static bool IsListed(IReadOnlyList<string>? requests, string requestName, string name) =>
        requests is not { Count: > 0 } || requests.Contains(requestName) || requests.Contains(name);
}

/// <param name="Origin">Where the selector is written, for errors.</param>
/// <param name="Mismatch">The obstacle of the devices that it rejects.</param>
internal sealed record DemandSelector(CompiledSelector Compiled, string Origin, Obstacle Mismatch);

/// <summary>A <c>matchAttribute</c> or <c>distinctAttribute</c> of one claim.</summary>
internal sealed class AttributeConstraint
{
    private readonly string _attribute;
    private readonly string _domain;
    private readonly string _id;

    public AttributeConstraint(string attribute, DeviceConstraint spec)
    {
        var slash = attribute.IndexOf('/', StringComparison.Ordinal);
        (_attribute, _domain, _id) = (attribute, attribute[..Math.Max(slash, 0)], attribute[(slash + 1)..]);
        (IsDistinct, Requests) = (spec.MatchAttribute is null, spec.Requests);
        Missing = new Obstacle($"without the attribute of {this}");
    }

    public bool IsDistinct { get; }

    public IReadOnlyList<string>? Requests { get; }

    /// <summary>The obstacle of devices that lack the attribute.</summary>
    public Obstacle Missing { get; }

    /// <summary>Null if the device lacks the attribute. A driver can omit its own domain from the name.</summary>
    public AttributeValue? ValueOf(PoolDevice device)
    {
        var found = device.Spec.Attributes?.GetValueOrDefault(_attribute)
            ?? (device.Id.Driver == _domain ? device.Spec.Attributes?.GetValueOrDefault(_id) : null);
        var value = new AttributeValue(found?.IntValue, found?.BoolValue, found?.StringValue, found?.VersionValue);
        return value == default ? null : value;
    }

    public override string ToString() => $"{(IsDistinct ? "distinctAttribute" : "matchAttribute")} {_attribute}";
}

/// <summary>Values of different types are never equal.</summary>
internal readonly record struct AttributeValue(long? Int, bool? Bool, string? String, string? Version);

/// <summary>What keeps a device from a demand.</summary>
/// <param name="Text">Follows a number of devices in a reason, or is the whole message of an error.</param>
internal sealed record Obstacle(string Text, bool IsError = false)
{
    public static Obstacle OtherClass { get; } = new("of other classes");

    public static Obstacle InUse { get; } = new("in use");

    public static Obstacle Capacity { get; } = new("with too little capacity left");

    public static Obstacle Counters { get; } = new("with exhausted shared counters");

    public static Obstacle Constraint { get; } = new("in conflict with a constraint");
}
