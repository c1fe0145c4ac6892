using MiniKube.Testing.Evidence;

namespace MiniKube.Testing.Planning;

/// <summary>The first two runs without faults, and what they have shown.</summary>
/// <param name="Reference">The first of them. It has failed only if an upgrade breaks the cluster by itself.</param>
internal sealed record Baseline(Experiment Experiment, Outcome Reference, Outcome Second)
{
    /// <exception cref="SearchException">The second run has other objects than the first.</exception>
    public void RequireAlike()
    {
        var differences = Experiment.Expected!.DifferencesOf(Second.State);
        if (differences.Count == 0)
            return;

        var options = Experiment.Options;
        var option = options.Wording.Option;
        throw Second.Error($"""
            Two runs without faults end differently.
              {string.Join("\n  ", differences)}
            If the operator pauses in its work, raise {option(nameof(options.QuietPeriod))} and {option(nameof(options.Patience))}.
            Otherwise the operator has a race, or the scenario must wait for it between its steps.
            If the difference is intended, add the objects to {option(nameof(options.Ignore))}.
            """.ReplaceLineEndings("\n"));
    }
}
