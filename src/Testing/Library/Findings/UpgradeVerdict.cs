using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Findings;

/// <summary>What an upgrade does without any fault. It is empty for a search without an upgrade.</summary>
/// <param name="Finding">What both runs without faults have disrupted, or null.</param>
/// <param name="SeenOnce">What only one of them has disrupted.</param>
internal sealed record UpgradeVerdict(Finding? Finding, IReadOnlyList<Difference> SeenOnce)
{
    public Verdict Verdict => Finding switch
    {
        null => Verdict.Passed,
        { IsAccepted: true } => Verdict.Accepted,
        _ => Verdict.Failed,
    };

    public static UpgradeVerdict Of(Baseline baseline)
    {
        var (experiment, first, second) = baseline;
        List<Disruption> ofFirst = [.. first.Disruptions, .. Disruption.OfValues(first, second)];
        List<Disruption> ofSecond = [.. second.Disruptions, .. Disruption.OfValues(second, first)];
        var common = ofFirst.Select(own => own.Key).Intersect(ofSecond.Select(own => own.Key)).ToHashSet();

        List<Difference> seenOnce = [.. ofFirst.Concat(ofSecond).Where(own => !common.Contains(own.Key)).Select(own => own.Change)];
        List<Difference> seenTwice = [.. ofFirst.Where(own => common.Contains(own.Key)).Select(own => own.Change).Distinct()];
        List<Failure> failures = first.Failure is null ? [] : [first.Failure];
        if (seenTwice.Count > 0)
            failures.Add(new UnsafeUpgrade(seenTwice));
        return new(failures.Count == 0 ? null : FindingOf(experiment, first, failures), seenOnce);
    }

    private static Finding FindingOf(Experiment experiment, Outcome run, List<Failure> failures)
    {
        var options = experiment.Options;
        var kind = run.Failure?.Kind == FindingKind.NeverAtRest ? FindingKind.NeverAtRest : FindingKind.DisruptiveUpgrade;
        var problem = string.Join('\n', failures.Select(failure => failure.Problem));
        var damage = failures.SelectMany(experiment.Symptoms.Describe).Distinct();

        // The excerpts show the upgrade in the place of a fault.
        var upgrade = run with { Hit = run.Writes.FirstOrDefault(write => write.Sequence > run.Pauses[^1].Sequence) };
        var upgradeLine = run.Record.Log.ToList().IndexOf(Supervisor.Upgraded);
        var log = run.Record with { FaultLine = upgradeLine < 0 ? null : upgradeLine };
        return new(kind, problem, [FaultChoice.Upgrade], Excerpts.OfWrites(upgrade), Excerpts.OfLog(log))
        {
            Symptoms = [.. damage.Select(line => new Symptom(FaultChoice.Upgrade, line))],
            Accepts = options.Accepts,
            Note = problem.Contains(" was refused: ", StringComparison.Ordinal)
                ? "A refusal usually means that a field is immutable, or that the new role lacks a permission."
                : $"If a change is intended, leave it out with {options.Wording.Option(nameof(options.Ignore))}.",
            Wording = options.Wording,
        };
    }
}
