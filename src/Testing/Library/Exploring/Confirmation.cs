using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Findings;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Exploring;

/// <summary>Repeats the runs that have failed. Those that fail again become findings.</summary>
internal sealed class Confirmation(RunPool pool)
{
    /// <summary>How many rounds of repetitions there are before the group counts as unconfirmed.</summary>
    private const int MaxConfirmations = 3;

    public async Task<List<Finding>> RunAsync(Experiment experiment, List<Attempt> suspects, CancellationToken cancellationToken)
    {
        var builder = new FindingBuilder(experiment);
        var groups = builder.Group(suspects);
        var confirmed = await ConfirmAsync(experiment, groups, cancellationToken);
        confirmed = await SeekLastingAsync(experiment, groups, confirmed, cancellationToken);

        // Groups that differed at first can end alike when they are repeated.
        return
        [
            .. groups.Zip(confirmed).Where(pair => pair.Second is not null).GroupBy(pair => experiment.GroupOf(pair.Second!.Outcome!))
                .Select(same => builder.Build(same.SelectMany(pair => pair.First),
                    same.Select(pair => pair.Second!).MinBy(run => run.Outcome!.Heals == true)!, isConfirmed: true))
                .OrderBy(finding => finding.Heals),
        ];
    }

    private static Experiment Patient(Experiment experiment, List<Outcome> failed) => experiment with
    {
        IsConfirming = true,
        Options = experiment.Options with { Timeout = experiment.Options.Timeout * 2, Patience = experiment.Options.ConfirmingPatience },
        Keys = [],
        Expected = experiment.Expected!.DoubtedBy(failed.Select(run => run.State)),
        Pauses = [.. experiment.Pauses.Select((pause, i) => pause.DoubtedBy(failed.Select(run => StateAt(run, i))))],
    };

    /// <summary>Repeats runs of each group with more patience, now that the load of the search is over. The fault must fire again, and
    /// the run must fail in the same kind of way. If it shows only other damage, a race may have hidden the first, so the group is tried
    /// again. Timers also change a right state, so a run without faults waits as long.</summary>
    /// <returns>For each group, that repetition, or null. Like the first run, it has begun without saved keys.</returns>
    private async Task<Attempt?[]> ConfirmAsync(Experiment experiment, List<List<Attempt>> groups, CancellationToken cancellationToken)
    {
        var patient = Patient(experiment, [.. groups.SelectMany(group => group).Select(run => run.Outcome!)]);
        var (confirmed, isSettled) = (new Attempt?[groups.Count], new bool[groups.Count]);
        for (var attempt = 0; attempt < MaxConfirmations; attempt++)
        {
            var runs = Enumerable.Range(0, groups.Count).Where(i => !isSettled[i])
                .SelectMany(i => ToRepeat(groups[i], attempt).Select(run => (Group: i, Run: run))).ToList();
            List<Trial?> trials = [.. runs.Select(pair => ForRepeat(pair.Run, experiment))];
            if (attempt == 0 && runs.Count > 0 && experiment.Options.Horizon > TimeSpan.Zero) trials.Add(null);
            var outcomes = await pool.RunAllAsync(SearchPhase.Confirming, patient, trials, null, cancellationToken);
            if (trials is [.., null]) patient = WithLaterStates(patient, outcomes[^1]);
            foreach (var ((i, run), again) in runs.Zip(outcomes))
            {
                var (first, second) = (experiment.FailureOf(run.Outcome!)!, patient.FailureOf(again));
                if (isSettled[i] || !again.Fired || second?.Kind != first.Kind) continue;

                // Known damage does not confirm the rest of the first run's damage.
                if (patient.IsAccepted(run.Trial, again)) continue;

                // A repetition that restarts the operator between two steps ends there, so the first run has more to show.
                isSettled[i] = second.Resembles(first);
                var isCutShort = again is { State: null, Failure: null };
                confirmed[i] = run with { Outcome = isCutShort && isSettled[i] ? run.Outcome! with { Heals = again.Heals } : again };
            }
        }

        return confirmed;
    }

    /// <summary>A restart may repair the same damage after one fault and not after another. So where the confirmed run heals, one run with
    /// each other kind of fault is repeated too, and takes its place if it does not heal.</summary>
    private async Task<Attempt?[]> SeekLastingAsync(Experiment experiment, List<List<Attempt>> groups, Attempt?[] confirmed,
        CancellationToken cancellationToken)
    {
        var others = (
            from i in Enumerable.Range(0, groups.Count)
            where confirmed[i]?.Outcome!.Heals == true
            from run in groups[i].ExceptBy([confirmed[i]!.Trial.Kind], run => run.Trial.Kind)
            select (Group: i, Run: run)).ToList();
        var repeated = await ConfirmAsync(experiment, others.ConvertAll(other => (List<Attempt>)[other.Run]), cancellationToken);
        foreach (var (other, again) in others.Zip(repeated))
        {
            if (again?.Outcome!.Heals == false) confirmed[other.Group] = again;
        }

        return confirmed;
    }

    /// <summary>The last round takes all runs that have not had their turn, because a run that always fails can stand behind several
    /// that failed by chance.</summary>
    internal static IEnumerable<T> ToRepeat<T>(List<T> group, int round) =>
        round == MaxConfirmations - 1 && group.Count > round ? group.Skip(round) : [group[round % group.Count]];

    private static Trial ForRepeat(Attempt run, Experiment experiment) =>
        run.Trial with { WrongAt = (experiment.FailureOf(run.Outcome!) as WrongState)?.Step };

    private static Experiment WithLaterStates(Experiment settings, Outcome control) => settings with
    {
        Expected = settings.Expected! with { Later = control.State },
        Pauses = [.. settings.Pauses.Select((pause, i) => pause with { Later = StateAt(control, i) })],
    };

    private static State? StateAt(Outcome run, int pause) => run.Pauses.ElementAtOrDefault(pause)?.State;
}
