using MiniKube.Testing.Evidence;
using MiniKube.Testing.Findings;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Exploring;

/// <summary>Runs the scenario once with each fault of the plan.</summary>
internal sealed class TrialRunner(RunPool pool, SearchListener listener)
{
    /// <summary>How often a fault that did not fire is tried again.</summary>
    private const int Retries = 2;

    /// <summary>A shard with so few faults may by chance have only those that never fire.</summary>
    private const int MaxIdleShard = 2;

    /// <summary>With fewer trials, a <see cref="SavedKey"/> is not worth the run that tests it.</summary>
    private const int MinTrialsForKeys = 10;

    /// <summary>A fault that does not fire is tried again. The last attempt finds its write by number instead of content.</summary>
    /// <param name="changed">Gets the new state after each run. It is never called concurrently.</param>
    /// <exception cref="SearchException">No fault fires.</exception>
    public async Task<SearchState> RunAllAsync(SearchState state, Action<SearchState> changed, CancellationToken cancellationToken)
    {
        var experiment = await WithKeysAsync(state, cancellationToken);
        state = state with { Experiment = experiment };
        for (var retry = 0; retry <= Retries; retry++)
        {
            var open = state.Attempts.Index().Where(entry => entry.Item.Outcome?.Fired != true).ToList();
            var trials = open.ConvertAll(entry => retry == Retries ? entry.Item.Trial.ByNumber() : entry.Item.Trial);
            await pool.RunAllAsync(retry == 0 ? SearchPhase.Searching : SearchPhase.Retrying, experiment, trials, (i, outcome) =>
            {
                var (index, planned) = open[i];
                if (outcome.Fired && experiment.FailureOf(outcome) is null)
                    listener.Passed?.Invoke(PassedRun.Of(planned.Trial.Key, outcome, state.Reference));
                state = state with { Attempts = state.Attempts.SetItem(index, new Attempt(trials[i], outcome)) };
                changed(state);
            }, cancellationToken);
        }

        RequireFired(state);
        return state;
    }

    /// <summary>Gives later runs the keys of the first, if a run with them ends as expected.</summary>
    private async Task<Experiment> WithKeysAsync(SearchState state, CancellationToken cancellationToken)
    {
        var (experiment, reference, _) = state;
        var isWorthTesting = reference.Keys.Count > 0 && state.Attempts.Count(attempt => attempt.Outcome is null) >= MinTrialsForKeys;
        if (!isWorthTesting || experiment.Options.UpgradeStep is not null)
            return experiment;

        var withKeys = experiment with { Keys = reference.Keys };
        var test = withKeys with { Options = experiment.Options with { Timeout = reference.Duration } };
        var outcome = await pool.RunAsync(test, null, cancellationToken);
        return experiment.FailureOf(outcome) is null ? withKeys : experiment;
    }

    private static void RequireFired(SearchState state)
    {
        var attempts = state.Attempts;
        var options = state.Experiment.Options;
        var isSmallShard = options.Shard?.Count > 1 && attempts.Count <= MaxIdleShard;
        if (attempts.IsEmpty || isSmallShard || attempts.Exists(attempt => attempt.Outcome!.Fired))
            return;

        var selected = options.Selectors.Any() ? $" that {options.Wording.Option(nameof(options.Only))} selects" : "";
        var title = $"No fault{selected} has fired in {Report.Count(Retries + 1, "attempt")}, so nothing was tested:";
        var lines = attempts.Select(attempt => attempt.Trial.Name).Concat(state.FailuresBeforeFaults);
        throw attempts[0].Outcome!.Error(string.Join("\n  ", lines.Prepend(title)));
    }
}
