using MiniKube.Testing.Evidence;

namespace MiniKube.Testing.Planning;

/// <summary>The first runs without faults, and what they have shown.</summary>
/// <param name="Reference">The most typical of them. It has failed only if an upgrade breaks the cluster by itself.</param>
internal sealed record Baseline(Experiment Experiment, Outcome Reference, Outcome Second)
{
    /// <summary>All of them. There are more than two if those have shown signs of a race.</summary>
    public IReadOnlyList<Outcome> Runs { get => field ?? [Reference, Second]; init; }

    public Race? Race { get; init; }

    /// <exception cref="SearchException">Each run has objects of its own, so that runs cannot be compared.</exception>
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
            If the objects have random names, or the difference is intended, add them to {option(nameof(options.Ignore))}.
            """.ReplaceLineEndings("\n"));
    }
}
