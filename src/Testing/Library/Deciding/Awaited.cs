using MiniKube.Testing.Planning;

namespace MiniKube.Testing.Deciding;

/// <summary>Says in the user's terms what a run is waiting for.</summary>
internal static class Awaited
{
    /// <param name="open">The activities of all lanes. If several are waiting, the one that holds up the others is described.</param>
    public static string By(RunState run, List<Activity> open)
    {
        var patience = run.Options.Wording.Option(nameof(run.Options.Patience));
        var reaching = open.OfType<Reaching>().FirstOrDefault();
        if (open.Exists(activity => activity is Readying or ReadyingWhileRewound) && !IsStoppedByFault(run, open))
            return $"the operator to become ready: {run.Seen.WhyNotReady ?? "it has not opened its watches"}";
        if (open.Exists(activity => activity is WhileFaultLasts)) return "the cluster to come to rest, which ends the fault";
        if (open.Exists(activity => activity is Relisting)) return "the operator to list again after its watch has expired";
        if (open.Exists(activity => activity is AwaitingUsualWrites)) return "the writes that the operator usually makes at its start";
        if (open.Exists(activity => activity is Calling { IsCheck: true })) return "the check to end";
        if (run.IsComputing) return "the operator to stop using a processor";
        if (run.ResyncStart is not null) return $"the restarted operator to repair the damage; see {patience}";
        if (run.Trial is not null && reaching?.WrongObject is { } wrong) return $"the operator to repair {wrong}; see {patience}";
        if (reaching?.State is not null) return $"the state to stay the same; see {patience}";
        if (open.Exists(activity => activity is Settling or LearningStart)) return "the cluster to come to rest";
        if (open.Exists(activity => activity is Upgrading)) return "the pod of the new operator";
        var step = run.Options.StepNames.ElementAtOrDefault(run.Pauses.Count);
        return step is null ? "the scenario to end" : FormattableString.Invariant($"the end of step {run.Pauses.Count + 1}, {step}");
    }

    private static bool IsStoppedByFault(RunState run, List<Activity> open) =>
        run.Trial?.Handling == Handling.RestartAtRest && open.Exists(activity => activity is WhileFaultLasts);
}
