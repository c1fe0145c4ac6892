using MiniKube.Testing.Exploring.Runs;

namespace MiniKube.Testing.Exploring;

/// <summary>A run with a fault.</summary>
internal sealed record Attempt(Trial Trial, Outcome Outcome);

/// <summary>One call of <see cref="TestCluster.ExploreAsync"/>.</summary>
internal sealed partial class Search(Experiment experiment)
{
    /// <summary>How often a fault that did not fire is tried again.</summary>
    private const int Retries = 2;

    /// <summary>A run spends much of its time waiting, even while it is not idle.</summary>
    private const int ActiveRunsPerProcessor = 3;

    private readonly object _logging = new();
    private Experiment _experiment = experiment;

    private ExploreOptions Options => _experiment.Options;

    public async Task<ExploreResult> RunAsync(CancellationToken cancellationToken)
    {
        LimitParallelism();
        var (reference, second) = await RecordAsync(cancellationToken);
        var plan = new TrialPlan(reference, second);
        var trials = plan.Select(Options);
        if (trials.Count >= MinTrialsForKeys) await AdoptKeysAsync(reference, cancellationToken);
        var runs = await TryAsync(trials, cancellationToken);
        var controls = runs.Exists(HasFailed) ? await RunControlsAsync(cancellationToken) : [];
        var findings = await FindingsAsync(runs.FindAll(HasFailed), cancellationToken);
        var results = runs.ConvertAll(run => ResultOf(run, findings.Find(finding => finding.Faults.Contains(run.Trial.Name))));
        return new ExploreResult
        {
            Findings = findings,
            Results = results,
            Faults = results.ConvertAll(result => result.Name),
            NotFired = [.. results.Where(result => result.Verdict == Verdict.NotFired).Select(result => result.Name)],
            Unconfirmed = [.. results.Where(result => result.Verdict == Verdict.Unconfirmed).Select(result => result.Name)],
            NotApplied = [.. plan.NotApplied()],
            Warnings = [.. Warnings.Of([(WithoutFaults, reference), .. runs.Select(run => ($"with \"{run.Trial.Name}\"", run.Outcome))])],
            FailuresWithoutFaults = [.. controls.Union(FailuresBeforeFaults(runs))],
            Noise = [.. _experiment.Noise],
            GoodRun = reference.Record,
            Secrets = Options.Secrets,
        };
    }

    private void LimitParallelism()
    {
        if (Options.Parallelism == 1 || _experiment.Operator.WhyOneAtATime() is not { } reason) return;
        (Options.Notice ?? Options.Log)?.Invoke(reason);
        _experiment = _experiment with { Options = Options with { Parallelism = 1 } };
    }

    /// <summary>Runs each trial, and again if its fault did not fire. The last attempt finds its write by number instead of content.
    /// </summary>
    /// <exception cref="TestClusterException">No fault fires.</exception>
    private async Task<List<Attempt>> TryAsync(List<Trial> trials, CancellationToken cancellationToken)
    {
        var outcomes = await RunAllAsync(SearchPhase.Searching, _experiment, trials, cancellationToken);
        var runs = trials.Zip(outcomes, (trial, outcome) => new Attempt(trial, outcome)).ToList();
        for (var retry = 1; retry <= Retries; retry++)
        {
            var open = Enumerable.Range(0, runs.Count).Where(i => !runs[i].Outcome.Fired).ToList();
            var again = open.ConvertAll(i => retry == Retries ? trials[i].ByNumber() : trials[i]);
            outcomes = await RunAllAsync(SearchPhase.Retrying, _experiment, again, cancellationToken);
            foreach (var (i, trial, outcome) in open.Zip(again, outcomes)) runs[i] = new(trial, outcome);
        }

        var selected = Options.Only is null ? "" : $" that {Options.Wording.Option(nameof(Options.Only))} selects";
        return runs.Exists(run => run.Outcome.Fired) ? runs : throw runs[0].Outcome.Error(
            $"No fault{selected} has fired in {Report.Count(Retries + 1, "attempt")}, so nothing was tested:\n  "
            + string.Join("\n  ", trials.Select(trial => trial.Name).Concat(FailuresBeforeFaults(runs))));
    }

    private IEnumerable<string> FailuresBeforeFaults(List<Attempt> runs) => runs.Where(run => !run.Outcome.Fired && run.Trial.Spans is null)
        .Select(run => FailureOf(run.Outcome)?.Problem).OfType<string>().Distinct();

    private Failure? FailureOf(Outcome run) => _experiment.FailureOf(run);

    private bool HasFailed(Attempt run) => run.Outcome.Fired && FailureOf(run.Outcome) is not null;

    private FaultResult ResultOf(Attempt run, Finding? finding) => new(run.Trial.Name,
        finding is not null ? Verdict.Failed : HasFailed(run) ? Verdict.Unconfirmed : run.Outcome.Fired ? Verdict.Passed : Verdict.NotFired,
        run.Outcome.Duration, finding);

    /// <summary>Runs that only wait make room for others, up to <see cref="ExploreOptions.Parallelism"/>.</summary>
    private async Task<Outcome[]> RunAllAsync(SearchPhase phase, Experiment settings, IReadOnlyList<Trial?> trials,
        CancellationToken cancellationToken)
    {
        var (outcomes, done) = (new Outcome[trials.Count], 0);
        if (trials.Count > 0) Options.Progress?.Invoke(new(phase, 0, trials.Count));
        using var active = new SemaphoreSlim(ActiveRunsPerProcessor * Environment.ProcessorCount);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = Options.Parallelism, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, trials.Count, parallel, async (i, token) =>
        {
            await active.WaitAsync(token);
            var leave = new Lazy<int>(active.Release);
            try
            {
                outcomes[i] = await Run.ExecuteAsync(settings, trials[i], () => _ = leave.Value, token);
                lock (_logging) Tell(new(phase, ++done, trials.Count, trials[i]?.Name), outcomes[i], settings);
            }
            finally
            {
                _ = leave.Value;
            }
        });
        return outcomes;
    }

    private void Tell(SearchProgress progress, Outcome outcome, Experiment settings)
    {
        var (verdict, text) = progress.Fault is not null && !outcome.Fired ? (Verdict.NotFired, "did not fire")
            : (progress.Fault is null ? outcome.Failure : settings.FailureOf(outcome)) is { } failure
            ? (Verdict.Failed, failure.Kind.ToString())
            : (Verdict.Passed, "ok");
        Options.Log?.Invoke($"{progress.Fault ?? WithoutFaults}: {text}");
        Options.Progress?.Invoke(progress with { Verdict = verdict });
    }
}
