using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Exploring;

/// <summary>Runs the scenario without faults, and learns what differs anyway.</summary>
internal sealed class BaselineRecorder(RunPool pool)
{
    /// <summary>How often the first two runs are made, each time with more names masked.</summary>
    private const int MaxRounds = 3;

    /// <summary>How many runs there are if the first two show signs of a race, and if the user asks for these runs by name.
    /// </summary>
    private const int RunsToTellRace = 4, RunsToRepeatRace = 8;

    /// <summary>Makes the first two runs, which show the faults.</summary>
    /// <exception cref="SearchException">A run fails, or the operator changes nothing.</exception>
    public Task<Baseline> BeginAsync(ExploreOptions options, CancellationToken cancellationToken) =>
        RunTwiceAsync(new Experiment(options), cancellationToken);

    /// <summary>Makes as many more runs as it takes to tell random names and values from a race.</summary>
    /// <inheritdoc cref="BeginAsync" path="/exception"/>
    public async Task<Baseline> CompleteAsync(Baseline baseline, CancellationToken cancellationToken)
    {
        // If two of four runs are alike, then names that differ only in a word are not random.
        if (baseline.Race is { HasWords: true }) baseline = await RunMoreAsync(baseline, RunsToTellRace, cancellationToken);
        for (var round = 1; round < MaxRounds && baseline.Reference.Failure is null; round++)
        {
            var known = baseline.Experiment.RandomNames;
            if (RandomNamesIn(baseline.Reference, baseline.Second).Except(known).ToList() is not [_, ..] names) break;
            baseline = await RunTwiceAsync(baseline.Experiment with { RandomNames = [.. known, .. names] }, cancellationToken);
        }

        if (baseline.Reference.Failure is not null) return baseline;

        var isRepeat = baseline.Experiment.Options.Selectors.Contains(FaultChoice.WithoutFaults);
        var wanted = isRepeat ? RunsToRepeatRace : baseline.Race is null ? 0 : RunsToTellRace;
        if (baseline.Runs.Count < wanted) baseline = await RunMoreAsync(baseline, wanted, cancellationToken);

        var experiment = baseline.Runs.Aggregate(baseline.Experiment, (known, run) => known.LearnNoise(run));
        return baseline with { Experiment = experiment.Tolerate(baseline.Race).LearnTiming(baseline.Second) };
    }

    /// <summary>A refused write changes no state, so an upgrade must not end as soon as its state is as expected.</summary>
    private static Experiment ForLaterRuns(Experiment experiment) =>
        experiment.Options.UpgradeStep is null ? experiment : experiment with { Expected = null };

    private async Task<Baseline> RunTwiceAsync(Experiment known, CancellationToken cancellationToken)
    {
        var experiment = known with { Expected = null, Pauses = [], Watches = null };
        var runs = experiment.Options.Parallelism > 1
            ? await pool.RunAllAsync(SearchPhase.Recording, experiment, new Trial?[2], null, cancellationToken)
            : [await pool.RecordAsync(1, experiment, cancellationToken)];
        var first = Checked(runs[0], experiment.Options);
        if (first.Failure is null)
        {
            if (!runs.Any(run => run.Writes.Any(write => run.IsOfOperator(write) && write.Changed)))
                throw first.Error("The operator changes nothing during the scenario, so there is no point for a fault.");
            experiment = experiment.Expect(first);
        }

        var second = runs.ElementAtOrDefault(1) ?? await pool.RecordAsync(2, ForLaterRuns(experiment), cancellationToken);
        if (first.Failure?.Kind != Checked(second, experiment.Options).Failure?.Kind)
            throw FailsWithoutFaults(first.Failure is null ? second : first, experiment.Options);

        var reference = first with { UncalledAnswers = [.. first.UncalledAnswers.Intersect(second.UncalledAnswers)] };
        return new Baseline(experiment with { Symptoms = Symptoms.Of(first) }, reference, second)
        {
            Race = first.Failure is null ? Race.Among([first, second], experiment) : null,
        };
    }

    /// <summary>The run that most others resemble becomes the reference, because the first may have lost the race.</summary>
    private async Task<Baseline> RunMoreAsync(Baseline baseline, int total, CancellationToken cancellationToken)
    {
        var (experiment, first, _) = baseline;
        var noFaults = new Trial?[total - baseline.Runs.Count];
        var more = await pool.RunAllAsync(SearchPhase.Controlling, ForLaterRuns(experiment), noFaults, null, cancellationToken);
        if (Array.Find(more, run => run.Failure is not null) is { } failed) throw FailsWithoutFaults(failed, experiment.Options);

        List<Outcome> runs = [.. baseline.Runs, .. more];
        var typical = runs.MaxBy(run => (runs.Count(other => AreAlike(run, other)), run.State!.Objects.Count))!;
        var second = runs.Where(run => !ReferenceEquals(run, typical)).MaxBy(run => AreAlike(typical, run))!;

        // Only the first two runs have learned these.
        var reference = typical with { Watched = first.Watched, Grants = first.Grants, Keys = first.Keys };
        var expecting = experiment.Expect(reference);
        return new Baseline(expecting, reference, second) { Runs = runs, Race = Race.Among(runs, expecting) };

        bool AreAlike(Outcome run, Outcome other) => Race.Among([other], experiment.Expect(run)) is null;
    }

    /// <summary>If it is the upgrade that fails, that is a finding. A check may just be wrong, because it has not run before the upgrade.
    /// </summary>
    private static Outcome Checked(Outcome run, ExploreOptions options)
    {
        var isOfUpgrade = run.Pauses.Count >= options.UpgradeStep && run.Failure is not FailedCheck;
        return run.Failure is null || isOfUpgrade ? run : throw FailsWithoutFaults(run, options);
    }

    private static IEnumerable<string> RandomNamesIn(Outcome first, Outcome second)
    {
        var atPauses = second.Pauses.Zip(first.Pauses).SelectMany(pair => pair.First.State!.RandomNames(pair.Second.State!));
        return atPauses.Concat(second.State!.RandomNames(first.State!));
    }

    private static SearchException FailsWithoutFaults(Outcome run, ExploreOptions options) => run.Error(
        $"{Report.Title(run.Failure!.Kind)} even without faults: {run.Failure.Problem}\n{run.Failure.Advice(options.Wording)}".TrimEnd());
}
