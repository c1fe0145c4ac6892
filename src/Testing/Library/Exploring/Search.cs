namespace MiniKube.Testing.Exploring;

/// <summary>One call of <see cref="TestCluster.ExploreAsync"/>.</summary>
internal sealed class Search(Experiment experiment)
{
    /// <summary>How often the runs without faults are repeated with more names masked.</summary>
    private const int MaxRoundsOfNames = 3;

    /// <summary>The further runs without faults that tell a difference from noise.</summary>
    private const int Controls = 2;

    /// <summary>How many runs of a group are repeated before the group counts as unconfirmed.</summary>
    private const int MaxConfirmations = 3;

    /// <summary>A run spends much of its time waiting, even while it is not idle.</summary>
    private const int ActiveRunsPerProcessor = 3;

    private readonly object _logging = new();
    private Experiment _experiment = experiment;

    private ExploreOptions Options => _experiment.Options;

    public async Task<ExploreResult> RunAsync(CancellationToken cancellationToken)
    {
        var (reference, second) = await RecordAsync(cancellationToken);
        var trials = new TrialPlan(reference, second).Select(Options);
        List<(Trial Trial, Outcome Outcome)> runs = [.. trials.Zip(await RunAllAsync(_experiment, trials, cancellationToken))];
        var warnings = runs.Exists(run => FailureOf(run.Outcome) is not null) ? await RunControlsAsync(cancellationToken) : [];

        var (findings, unconfirmed) = (new List<Finding>(), new List<string>());
        var groups = runs.Where(run => FailureOf(run.Outcome) is not null).OrderBy(run => run.Trial.Handling)
            .GroupBy(run => FailureOf(run.Outcome)!.Group).ToList();
        var confirmed = await ConfirmAsync([.. groups.Select(group => group.ToList())], cancellationToken);
        foreach (var (group, first) in groups.Zip(confirmed))
        {
            List<string> names = [.. group.Select(run => run.Trial.Name).OrderBy(name => name != first?.Trial.Name)];
            if (first is { Outcome: var outcome } && FailureOf(outcome) is { } failure)
                findings.Add(new(failure.Kind, failure.Problem, names, outcome.LastWrites, outcome.Output));
            else unconfirmed.AddRange(names);
        }

        return new ExploreResult
        {
            Findings = findings,
            Faults = [.. trials.Select(trial => trial.Name)],
            NotFired = [.. runs.Where(run => !run.Outcome.Fired).Select(run => run.Trial.Name)],
            Unconfirmed = unconfirmed,
            FailuresWithoutFaults = warnings,
            Noise = [.. _experiment.Noise.Select(field => field.ToString()).Order(StringComparer.Ordinal)],
        };
    }

    /// <summary>Runs the scenario twice without faults, and learns what differs anyway.</summary>
    private async Task<(Outcome, Outcome)> RecordAsync(CancellationToken cancellationToken)
    {
        for (var round = 1; ; round++)
        {
            var first = Require(await RunAsync(_experiment with { Expected = null }, null, () => { }, cancellationToken));
            if (!first.Writes.Any(write => write.User == first.User && write.Changed))
                throw first.Error("The operator changes nothing during the scenario, so there is no point for a fault.");
            _experiment = _experiment with
            {
                Expected = first.State,
                Watches = first.Reads.Any(reads => reads.Watches > 0),
                UsualWrites = first.Writes.Count(write => write.Changed),
            };
            var second = Require(await RunAsync(_experiment, null, () => { }, cancellationToken));
            List<string> names = [.. second.State!.RandomNames(first.State!).Except(_experiment.RandomNames)];
            if (names.Count > 0 && round < MaxRoundsOfNames)
            {
                _experiment = _experiment with { RandomNames = [.. _experiment.RandomNames, .. names] };
                continue;
            }

            LearnNoise(second);
            RequireAlike(second);
            _experiment = _experiment with { HoldPeriod = HoldPeriod(second) };
            return (first, second);
        }
    }

    /// <summary>Longer than the operator's longest pause before a write, so that a fault lasts until it has reacted.</summary>
    private TimeSpan HoldPeriod(Outcome run)
    {
        var changes = run.Writes.Where(write => write.Changed).ToList();
        var pauses = changes.Zip(changes.Skip(1)).Where(pair => pair.Second.User == run.User)
            .Select(pair => pair.Second.Time - pair.First.Time);
        var longest = pauses.DefaultIfEmpty().Max();
        return TimeSpan.FromTicks(Math.Clamp((longest * 1.5).Ticks, Options.QuietPeriod.Ticks, Options.Patience.Ticks));
    }

    private void LearnNoise(Outcome run) =>
        _experiment = _experiment with { Noise = _experiment.Noise.Union(run.State!.FieldsThatDiffer(_experiment.Expected!)).ToHashSet() };

    /// <exception cref="TestClusterException">The run has other objects than the first.</exception>
    private void RequireAlike(Outcome run)
    {
        if (run.State!.DifferencesFrom(_experiment.Expected!, _experiment.Noise) is [_, ..] differences)
            throw run.Error("Two runs without faults end differently. The operator has a race, or the scenario must wait for it between "
                + $"its steps. If this is intended, add the objects to ExploreOptions.Ignore.\n  {string.Join("\n  ", differences)}");
    }

    private static Outcome Require(Outcome run) => run.Failure is { } failure
        ? throw run.Error($"{Report.Title(failure.Kind)} even without faults: {failure.Problem}")
        : run;

    private Failure? FailureOf(Outcome run) => run.State?.DifferencesFrom(_experiment.Expected!, _experiment.Noise) is [_, ..] differences
        ? new(FindingKind.DifferentState, string.Join('\n', differences))
        : run.Failure;

    /// <summary>Repeats runs of each group with more patience, now that the load of the search is over. The fault must fire again, and
    /// the run must fail in the same kind of way.</summary>
    /// <returns>For each group, the run that was repeated with that result, or null.</returns>
    private async Task<(Trial Trial, Outcome Outcome)?[]> ConfirmAsync(List<List<(Trial Trial, Outcome Outcome)>> groups,
        CancellationToken cancellationToken)
    {
        var confirmed = new (Trial Trial, Outcome Outcome)?[groups.Count];
        var options = Options with { Timeout = Options.Timeout * 2, Patience = Options.Patience * 2 };
        var patient = _experiment with { IsConfirming = true, Options = options };
        for (var attempt = 0; attempt < MaxConfirmations; attempt++)
        {
            var open = Enumerable.Range(0, groups.Count).Where(i => confirmed[i] is null && attempt <= groups[i].Count).ToList();
            var runs = open.ConvertAll(i => groups[i][attempt % groups[i].Count]);
            var outcomes = await RunAllAsync(patient, runs.ConvertAll(run => run.Trial), cancellationToken);
            foreach (var (i, run, again) in open.Zip(runs, outcomes))
                if (again.Fired && FailureOf(again)?.Kind == FailureOf(run.Outcome)!.Kind) confirmed[i] = run;
        }

        return confirmed;
    }

    /// <summary>Learns more noise from further runs without faults.</summary>
    /// <returns>How they have gone wrong.</returns>
    private async Task<List<string>> RunControlsAsync(CancellationToken cancellationToken)
    {
        var controls = await RunAllAsync(_experiment, new Trial?[Controls], cancellationToken);
        foreach (var control in controls.Where(control => control.State is not null)) LearnNoise(control);
        return [.. controls.Select(FailureOf).OfType<Failure>().Select(failure => failure.Problem).Distinct()];
    }

    /// <summary>Runs that only wait make room for others, up to <see cref="ExploreOptions.Parallelism"/>.</summary>
    private async Task<Outcome[]> RunAllAsync(Experiment settings, IReadOnlyList<Trial?> trials, CancellationToken cancellationToken)
    {
        var outcomes = new Outcome[trials.Count];
        using var active = new SemaphoreSlim(ActiveRunsPerProcessor * Environment.ProcessorCount);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = Options.Parallelism, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, trials.Count, parallel, async (i, token) =>
        {
            await active.WaitAsync(token);
            var leave = new Lazy<int>(active.Release);
            try
            {
                outcomes[i] = await RunAsync(settings, trials[i], () => _ = leave.Value, token);
            }
            finally
            {
                _ = leave.Value;
            }
        });
        return outcomes;
    }

    private async Task<Outcome> RunAsync(Experiment settings, Trial? trial, Action idle, CancellationToken cancellationToken)
    {
        var outcome = await Run.ExecuteAsync(settings, trial, idle, cancellationToken);
        var verdict = (trial is null ? outcome.Failure : FailureOf(outcome)) is { } failure ? failure.Kind.ToString()
            : trial is null || outcome.Fired ? "ok"
            : "did not fire";
        lock (_logging) Options.Log?.Invoke($"{trial?.Name ?? "without faults"}: {verdict}");
        return outcome;
    }
}
