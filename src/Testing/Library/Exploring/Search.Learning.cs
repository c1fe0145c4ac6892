using MiniKube.Testing.Exploring.Runs;

namespace MiniKube.Testing.Exploring;

/// <summary>What a search learns from runs without faults.</summary>
internal sealed partial class Search
{
    /// <summary>How often the runs without faults are repeated with more names masked.</summary>
    private const int MaxRoundsOfNames = 3;

    /// <summary>The further runs without faults that tell a difference from noise.</summary>
    private const int Controls = 2;

    /// <summary>With fewer trials, a <see cref="SavedKey"/> is not worth the run that tests it.</summary>
    private const int MinTrialsForKeys = 10;

    /// <summary>Runs the scenario twice without faults, and learns what differs anyway.</summary>
    private async Task<(Outcome, Outcome)> RecordAsync(CancellationToken cancellationToken)
    {
        for (var round = 1; ; round++)
        {
            Options.Progress?.Invoke(new(SearchPhase.Recording, 0, 2));
            var first = await RecordAsync(1, _experiment with { Expected = null, Pauses = [], Watches = null }, cancellationToken);
            if (first.Failure is null) Expect(first);

            // A refused write changes no state, so an upgrade must not end as soon as its state is as expected.
            var again = Options.UpgradeStep is null ? _experiment : _experiment with { Expected = null };
            var second = await RecordAsync(2, again, cancellationToken);
            if (first.Failure?.Kind != second.Failure?.Kind) throw FailsWithoutFaults(first.Failure is null ? second : first);
            _reference = first with { UncalledAnswers = [.. first.UncalledAnswers.Intersect(second.UncalledAnswers)] };
            _experiment = _experiment with { Symptoms = Symptoms.Of(first) };
            JudgeUpgrade(first, second);
            if (first.Failure is not null) return (first, second);
            var pairs = second.Pauses.Zip(first.Pauses, (own, other) => (Own: own.State, Other: other.State))
                .Append((Own: second.State, Other: first.State));
            List<string> names = [.. pairs.SelectMany(pair => pair.Own!.RandomNames(pair.Other!)).Except(_experiment.RandomNames)];
            if (names.Count > 0 && round < MaxRoundsOfNames)
            {
                _experiment = _experiment with { RandomNames = [.. _experiment.RandomNames, .. names] };
                continue;
            }

            LearnNoise(second);
            RequireAlike(second);
            _experiment = _experiment with
            {
                HoldPeriod = HoldPeriod(second),
                WrittenAtStart = [.. first.WrittenAtStart.Intersect(second.WrittenAtStart)],
            };
            return (first, second);
        }
    }

    private async Task<Outcome> RecordAsync(int number, Experiment settings, CancellationToken cancellationToken)
    {
        var run = await _pool.RunAsync(settings, null, cancellationToken);
        RunPool.Tell(new(SearchPhase.Recording, number, 2), run, settings);

        // If it is the upgrade that fails, that is a finding. A check may just be wrong, because it has not run before the upgrade.
        var isOfUpgrade = run.Pauses.Count >= Options.UpgradeStep && run.Failure?.Kind != FindingKind.CheckFailed;
        return run.Failure is null || isOfUpgrade ? run : throw FailsWithoutFaults(run);
    }

    private TestClusterException FailsWithoutFaults(Outcome run) => run.Error(
        $"{Report.Title(run.Failure!.Kind)} even without faults: {run.Failure.Problem}\n{run.Failure.Advice(Options.Wording)}".TrimEnd());

    private void Expect(Outcome first)
    {
        if (!first.Writes.Any(write => first.IsOfOperator(write) && write.Changed))
            throw first.Error("The operator changes nothing during the scenario, so there is no point for a fault.");
        _experiment = _experiment with
        {
            Expected = new(first.State!),
            Pauses = [.. first.Pauses.Select(pause => new Expectation(pause.State!))],
            Watches = first.Reads.Any(reads => reads.Watches > 0),
            Watched = first.Watched,
            AlwaysComputes = first.AlwaysComputes,
            WrittenAtStart = [.. first.WrittenAtStart],
            UsualDisruptions = [.. first.Disruptions.Select(disruption => disruption.Key)],
            DeadWebhooks = first.DeadWebhooks,
            UsualWrites = first.Writes.Count(write => write.Changed),
        };
    }

    /// <summary>Longer than the operator's longest pause before a write, so that a fault lasts until it has reacted.</summary>
    private TimeSpan HoldPeriod(Outcome run)
    {
        var changes = run.Writes.Where(write => write.Changed && write.Sequence > run.ScenarioStart).ToList();
        var pauses = changes.Zip(changes.Skip(1)).Where(pair => pair.Second.User == run.User)
            .Select(pair => pair.Second.Time - pair.First.Time);
        var longest = pauses.DefaultIfEmpty().Max();
        return TimeSpan.FromTicks(Math.Clamp((longest * 1.5).Ticks, Options.QuietPeriod.Ticks, Options.Patience.Ticks));
    }

    private void LearnNoise(Outcome run) => _experiment = _experiment with
    {
        Expected = _experiment.Expected!.Learn(run.State!),
        Pauses = [.. _experiment.Pauses.Zip(run.Pauses, (expected, pause) => expected.Tolerate(pause.State!))],
        UsualDisruptions = [.. _experiment.UsualDisruptions.Union(run.Disruptions.Select(disruption => disruption.Key))],
    };

    /// <exception cref="TestClusterException">The run has other objects than the first.</exception>
    private void RequireAlike(Outcome run)
    {
        if (_experiment.Expected!.DifferencesOf(run.State) is not [_, ..] differences) return;
        var option = Options.Wording.Option;
        throw run.Error($"""
            Two runs without faults end differently.
              {string.Join("\n  ", differences)}
            If the operator pauses in its work, raise {option(nameof(Options.QuietPeriod))} and {option(nameof(Options.Patience))}.
            Otherwise the operator has a race, or the scenario must wait for it between its steps.
            If the difference is intended, add the objects to {option(nameof(Options.Ignore))}.
            """.ReplaceLineEndings("\n"));
    }

    /// <summary>Gives later runs the keys of the first, if a run with them ends as expected.</summary>
    private async Task AdoptKeysAsync(Outcome reference, CancellationToken cancellationToken)
    {
        if (reference.Keys.Count == 0 || Options.UpgradeStep is not null) return;
        var withKeys = _experiment with { Keys = reference.Keys };
        var test = withKeys with { Options = Options with { Timeout = reference.Duration } };
        if (FailureOf(await _pool.RunAsync(test, null, cancellationToken)) is null) _experiment = withKeys;
    }

    /// <summary>Learns more noise from further runs without faults.</summary>
    /// <returns>How they have gone wrong.</returns>
    private async Task<List<string>> RunControlsAsync(CancellationToken cancellationToken)
    {
        var controls = await _pool.RunAllAsync(SearchPhase.Controlling, _experiment, new Trial?[Controls], null, cancellationToken);
        foreach (var control in controls.Where(control => control.State is not null)) LearnNoise(control);
        return [.. controls.Select(FailureOf).OfType<Failure>().Select(failure => failure.Problem).Distinct()];
    }
}
