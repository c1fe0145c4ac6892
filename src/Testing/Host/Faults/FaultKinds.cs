using MiniKube.Testing.Host.Faults.Kinds;

namespace MiniKube.Testing.Host.Faults;

/// <param name="Verbs">Those that it can affect. Empty for a fault of watches.</param>
/// <param name="Fields">Which of the fields that not every kind has it honours.</param>
internal sealed record FaultKind(string Name, string[] Verbs, string[] Fields, Func<FaultPlan, TimeProvider, ClientFault> Create)
{
    public bool IsOfWatches => Verbs.Length == 0;
}

/// <summary>Every kind of fault, one line each.</summary>
internal static class FaultKinds
{
    public static readonly string[] Writes = ["create", "update", "patch", "delete", "deletecollection"];

    private static readonly string[] AllVerbs = ["get", "list", "watch", .. Writes];

    public static readonly FaultKind[] All =
    [
        new("lag", [], ["times", "delay"], (plan, time) => new Lag(plan, time)),
        new("rewind", [], ["revision"], (plan, _) => new Rewind(plan)),
        new("expire", [], ["times"], (plan, _) => new Expiry(plan)),
        new("silence", [], ["times"], (plan, _) => new Silence(plan)),
        new("lose-response", Writes, ["verbs", "times"], (plan, _) => new LostResponse(plan)),
        new("hold-response", Writes, ["verbs", "times"], (plan, _) => new HeldResponse(plan)),
        new("conflict", ["update", "patch", "delete"], ["verbs", "times", "touch"], (plan, _) => new Conflict(plan)),
        new("throttle", AllVerbs, ["verbs", "times", "retryAfter"], (plan, _) => new Throttling(plan)),
        new("unavailable", AllVerbs, ["verbs", "times"], (plan, _) => new Outage(plan)),
        new("crash", Writes, ["verbs"], (plan, _) => new Crash(plan)),
    ];
}
