using MiniKube.Testing.Exploring.Runs;

namespace MiniKube.Testing.Exploring;

/// <summary>A fault, and its latest run.</summary>
/// <param name="Outcome">Null until a run has ended.</param>
internal sealed record Attempt(Trial Trial, Outcome? Outcome);

/// <summary>One call of <see cref="TestCluster.ExploreAsync"/>.</summary>
internal sealed partial class Search(Experiment experiment)
{
    /// <summary>How often a fault that did not fire is tried again.</summary>
    private const int Retries = 2;

    /// <summary>A shard with so few faults may by chance have only those that never fire.</summary>
    private const int MaxIdleShard = 2;

    private readonly RunPool _pool = new(experiment.Options);
    private Experiment _experiment = experiment;
    private Attempt[] _runs = [];
    private Outcome? _reference;
    private TrialPlan? _plan;

    private ExploreOptions Options => _experiment.Options;

    private List<Attempt> Suspects => [.. _runs.Where(run => HasFailed(run) && !IsAccepted(run))];

    public async Task<ExploreResult> RunAsync(CancellationToken cancellationToken)
    {
        LimitParallelism();
        Options.Began?.Invoke(() => ResultOf(null, []));
        var (reference, second) = await RecordAsync(cancellationToken);

        // If an upgrade breaks the cluster by itself, there is no state to compare faults with.
        if (reference.Failure is not null) return ResultOf([], []);
        _plan = new TrialPlan(reference, second);
        Resume(FaultChoice.Select([.. _plan.All()], Options));
        if (_runs.Count(run => run.Outcome is null) >= MinTrialsForKeys) await AdoptKeysAsync(reference, cancellationToken);
        await TryAsync(cancellationToken);
        var controls = Suspects.Count > 0 ? await RunControlsAsync(cancellationToken) : [];
        return ResultOf(await FindingsAsync(Suspects, cancellationToken), controls);
    }

    private void LimitParallelism()
    {
        if (Options.Parallelism == 1 || _experiment.Operator.WhyOneAtATime() is not { } reason) return;
        (Options.Notice ?? Options.Log)?.Invoke(reason);
        _experiment = _experiment with { Options = Options with { Parallelism = 1 } };
    }

    private void Resume(List<Trial> trials)
    {
        _runs = [.. trials.Select(trial => new Attempt(trial, Options.Passed.GetValueOrDefault(trial.Key)?.ToOutcome()))];
        if (_runs.Count(run => run.Outcome is not null) is > 0 and var passed)
            Options.Notice?.Invoke($"Not repeating {Report.Count(passed, "fault")} that passed in an earlier search.");
    }

    /// <summary>Runs each trial, and again if its fault did not fire. The last attempt finds its write by number instead of content.
    /// </summary>
    /// <exception cref="TestClusterException">No fault fires.</exception>
    private async Task TryAsync(CancellationToken cancellationToken)
    {
        for (var retry = 0; retry <= Retries; retry++)
        {
            var open = Enumerable.Range(0, _runs.Length).Where(i => _runs[i].Outcome?.Fired != true).ToList();
            var trials = open.ConvertAll(i => retry == Retries ? _runs[i].Trial.ByNumber() : _runs[i].Trial);
            await _pool.RunAllAsync(retry == 0 ? SearchPhase.Searching : SearchPhase.Retrying, _experiment, trials, (i, outcome) =>
            {
                if (outcome.Fired && FailureOf(outcome) is null)
                    Options.Passing?.Invoke(PassedRun.Of(_runs[open[i]].Trial, outcome, _reference!));
                _runs[open[i]] = new(trials[i], outcome);
            }, cancellationToken);
        }

        var isSmallShard = Options.Shard?.Count > 1 && _runs.Length <= MaxIdleShard;
        if (_runs is [] || isSmallShard || Array.Exists(_runs, run => run.Outcome!.Fired)) return;
        var selected = Options.Selectors.Any() ? $" that {Options.Wording.Option(nameof(Options.Only))} selects" : "";
        throw _runs[0].Outcome!.Error($"No fault{selected} has fired in {Report.Count(Retries + 1, "attempt")}, so nothing was tested:\n  "
            + string.Join("\n  ", _runs.Select(run => run.Trial.Name).Concat(FailuresBeforeFaults())));
    }

    private IEnumerable<string> FailuresBeforeFaults() => _runs.Where(run => run is { Outcome.Fired: false, Trial.Spans: null })
        .Select(run => FailureOf(run.Outcome!)?.Problem).OfType<string>().Distinct();

    private Failure? FailureOf(Outcome run) => _experiment.FailureOf(run);

    /// <summary>An accepted run is not repeated. So only the runs with other faults or other damage can confirm a new finding.</summary>
    private bool IsAccepted(Attempt run) => run.Outcome is { Fired: true } outcome && _experiment.IsAccepted(run.Trial, outcome);

    private bool HasFailed(Attempt run) => run.Outcome is { Fired: true } outcome && FailureOf(outcome) is not null;
}
