using MiniKube.Testing.Exploring.Evidence;

namespace MiniKube.Testing.Exploring;

/// <summary>How runs that have failed become findings.</summary>
internal sealed partial class Search
{
    /// <summary>How many rounds of repetitions there are before the group counts as unconfirmed.</summary>
    private const int MaxConfirmations = 3;

    private TimeSpan ConfirmingPatience => Options.Patience * 2;

    private async Task<List<Finding>> FindingsAsync(List<Attempt> suspects, CancellationToken cancellationToken)
    {
        var groups = Groups(suspects);
        var confirmed = await ConfirmAsync(Patient(suspects), groups, cancellationToken);

        // Groups that differed at first can end alike when they are repeated.
        return
        [
            .. groups.Zip(confirmed).Where(pair => pair.Second is not null).GroupBy(pair => _experiment.GroupOf(pair.Second!.Outcome!))
                .Select(same => FindingOf(same.SelectMany(pair => pair.First), same.First().Second!, isConfirmed: true)),
        ];
    }

    private List<List<Attempt>> Groups(List<Attempt> suspects) =>
        [.. suspects.OrderBy(run => run.Trial.Handling).GroupBy(run => _experiment.GroupOf(run.Outcome!)).Select(group => group.ToList())];

    private Experiment Patient(List<Attempt> suspects) => _experiment with
    {
        IsConfirming = true,
        Options = Options with { Timeout = Options.Timeout * 2, Patience = ConfirmingPatience },
        Keys = [],
        Expected = _experiment.Expected!.DoubtedBy(suspects.Select(run => run.Outcome!.State)),
        Pauses = [.. _experiment.Pauses.Select((pause, i) => pause.DoubtedBy(suspects.Select(run => StateAt(run.Outcome!, i))))],
    };

    /// <summary>Repeats runs of each group with more patience, now that the load of the search is over. The fault must fire again, and
    /// the run must fail in the same kind of way. If it shows only other damage, a race may have hidden the first, so the group is tried
    /// again. Timers also change a right state, so a run without faults waits as long.</summary>
    /// <returns>For each group, that repetition, or null. Like the first run, it has begun without saved keys.</returns>
    private async Task<Attempt?[]> ConfirmAsync(Experiment patient, List<List<Attempt>> groups, CancellationToken cancellationToken)
    {
        var (confirmed, isSettled) = (new Attempt?[groups.Count], new bool[groups.Count]);
        for (var attempt = 0; attempt < MaxConfirmations; attempt++)
        {
            var runs = Enumerable.Range(0, groups.Count).Where(i => !isSettled[i])
                .SelectMany(i => ToRepeat(groups[i], attempt).Select(run => (Group: i, Run: run))).ToList();
            List<Trial?> trials = [.. runs.Select(pair => pair.Run.Trial)];
            if (attempt == 0 && runs.Count > 0 && Options.Horizon > TimeSpan.Zero) trials.Add(null);
            var outcomes = await _pool.RunAllAsync(SearchPhase.Confirming, patient, trials, null, cancellationToken);
            if (trials is [.., null]) patient = WithLaterStates(patient, outcomes[^1]);
            foreach (var ((i, run), again) in runs.Zip(outcomes))
            {
                var (first, second) = (FailureOf(run.Outcome!)!, patient.FailureOf(again));
                if (isSettled[i] || !again.Fired || second?.Kind != first.Kind) continue;

                // Known damage does not confirm the rest of the first run's damage.
                if (patient.IsAccepted(run.Trial, again)) continue;
                (confirmed[i], isSettled[i]) = (run with { Outcome = again }, second.Resembles(first));
            }
        }

        return confirmed;
    }

    /// <summary>The last round takes all runs that have not had their turn, because a run that always fails can stand behind several
    /// that failed by chance.</summary>
    internal static IEnumerable<T> ToRepeat<T>(List<T> group, int round) =>
        round == MaxConfirmations - 1 && group.Count > round ? group.Skip(round) : [group[round % group.Count]];

    private static Experiment WithLaterStates(Experiment settings, Outcome control) => settings with
    {
        Expected = settings.Expected! with { Later = control.State },
        Pauses = [.. settings.Pauses.Select((pause, i) => pause with { Later = StateAt(control, i) })],
    };

    private static State? StateAt(Outcome run, int pause) => run.Pauses.ElementAtOrDefault(pause)?.State;

    /// <param name="shown">The run whose details the finding has.</param>
    private Finding FindingOf(IEnumerable<Attempt> group, Attempt shown, bool isConfirmed)
    {
        var (outcome, failure) = (shown.Outcome!, FailureOf(shown.Outcome!)!);
        List<string> names = [.. group.Select(run => run.Trial.Name).OrderBy(name => name != shown.Trial.Name)];
        var seconds = Math.Max(ConfirmingPatience.TotalSeconds, Options.Horizon.TotalSeconds);
        return new(failure.Kind, failure.Problem, names, Excerpts.OfWrites(outcome), Excerpts.OfLog(outcome.Record))
        {
            BadRun = outcome.Record,
            Symptoms = [.. group.Append(shown).SelectMany(run => _experiment.SymptomsOf(run.Trial, run.Outcome!)).Distinct()],
            Note = failure.Kind != FindingKind.DifferentState || !isConfirmed ? failure.Advice(Options.Wording)
                : FormattableString.Invariant($"The difference lasted at least {seconds:0.#} s. ")
                + $"If the operator repairs it on a longer timer, raise {Options.Wording.Option(nameof(Options.Patience))}.",
            Wording = Options.Wording,
            Accepts = Options.Accepts,
        };
    }
}
