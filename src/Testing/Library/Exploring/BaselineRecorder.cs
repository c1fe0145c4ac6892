using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Exploring;

/// <summary>Runs the scenario twice without faults, and learns what differs anyway.</summary>
internal sealed class BaselineRecorder(RunPool pool)
{
    /// <summary>How often the two runs are made, each time with more names masked.</summary>
    private const int MaxRounds = 3;

    /// <exception cref="SearchException">A run fails, or the operator changes nothing.</exception>
    public async Task<Baseline> RecordAsync(ExploreOptions options, CancellationToken cancellationToken)
    {
        var baseline = await RunTwiceAsync(new Experiment(options), cancellationToken);
        for (var round = 1; baseline.Reference.Failure is null; round++)
        {
            var (experiment, first, second) = baseline;
            var names = RandomNamesIn(first, second).Except(experiment.RandomNames).ToList();
            if (names.Count == 0 || round == MaxRounds)
                return baseline with { Experiment = experiment.LearnNoise(second).LearnTiming(second) };

            baseline = await RunTwiceAsync(experiment with { RandomNames = [.. experiment.RandomNames, .. names] }, cancellationToken);
        }

        return baseline;
    }

    private async Task<Baseline> RunTwiceAsync(Experiment experiment, CancellationToken cancellationToken)
    {
        var first = await RunAsync(1, experiment with { Expected = null, Pauses = [], Watches = null }, cancellationToken);
        if (first.Failure is null)
        {
            if (!first.Writes.Any(write => first.IsOfOperator(write) && write.Changed))
                throw first.Error("The operator changes nothing during the scenario, so there is no point for a fault.");
            experiment = experiment.Expect(first);
        }

        // A refused write changes no state, so an upgrade must not end as soon as its state is as expected.
        var again = experiment.Options.UpgradeStep is null ? experiment : experiment with { Expected = null };
        var second = await RunAsync(2, again, cancellationToken);
        if (first.Failure?.Kind != second.Failure?.Kind)
            throw FailsWithoutFaults(first.Failure is null ? second : first, experiment.Options);

        var reference = first with { UncalledAnswers = [.. first.UncalledAnswers.Intersect(second.UncalledAnswers)] };
        return new Baseline(experiment with { Symptoms = Symptoms.Of(first) }, reference, second);
    }

    private async Task<Outcome> RunAsync(int number, Experiment experiment, CancellationToken cancellationToken)
    {
        var run = await pool.RecordAsync(number, experiment, cancellationToken);

        // If it is the upgrade that fails, that is a finding. A check may just be wrong, because it has not run before the upgrade.
        var isOfUpgrade = run.Pauses.Count >= experiment.Options.UpgradeStep && run.Failure is not FailedCheck;
        return run.Failure is null || isOfUpgrade ? run : throw FailsWithoutFaults(run, experiment.Options);
    }

    private static IEnumerable<string> RandomNamesIn(Outcome first, Outcome second)
    {
        var atPauses = second.Pauses.Zip(first.Pauses).SelectMany(pair => pair.First.State!.RandomNames(pair.Second.State!));
        return atPauses.Concat(second.State!.RandomNames(first.State!));
    }

    private static SearchException FailsWithoutFaults(Outcome run, ExploreOptions options) => run.Error(
        $"{Report.Title(run.Failure!.Kind)} even without faults: {run.Failure.Problem}\n{run.Failure.Advice(options.Wording)}".TrimEnd());
}
