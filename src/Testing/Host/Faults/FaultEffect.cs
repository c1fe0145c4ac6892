namespace MiniKube.Testing.Host.Faults;

/// <summary>A feature of an HTTP request that a fault has refused, or whose response it has dropped.</summary>
/// <param name="IsApplied">Whether the request was a write that succeeded.</param>
internal sealed record FaultEffect(string Id, string Kind, bool IsApplied);
