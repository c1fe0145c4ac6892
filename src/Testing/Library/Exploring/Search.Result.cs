using MiniKube.Testing.Exploring.Evidence;
using MiniKube.Testing.Exploring.Runs;

namespace MiniKube.Testing.Exploring;

/// <summary>The result of a search, at its end or at any time before.</summary>
internal sealed partial class Search
{
    /// <summary>What the upgrade does without any fault, if that is a finding.</summary>
    private Finding? _upgrade;

    /// <summary>What only one of the two runs without faults has disturbed.</summary>
    private List<Disruption> _seenOnce = [];

    /// <param name="confirmed">Null if the search has not ended. Runs that have failed are then only suspects.</param>
    /// <param name="controls">How later runs without faults have gone wrong.</param>
    private ExploreResult ResultOf(List<Finding>? confirmed, List<string> controls)
    {
        if (_reference is not { } reference) return new() { Secrets = Options.Secrets };
        var suspects = confirmed is null ? Groups(Suspects).ConvertAll(group => FindingOf(group, group[0], isConfirmed: false)) : [];
        var known = Groups([.. _runs.Where(IsAccepted)]).ConvertAll(group => FindingOf(group, group[0], isConfirmed: false));
        List<Finding> all = [.. new[] { _upgrade }.OfType<Finding>(), .. confirmed ?? []];
        var findings = all.FindAll(finding => !finding.IsAccepted);
        List<Finding> accepted = [.. all.Except(findings), .. known];
        var results = _runs.Select(run => ResultOf(run, findings, suspects, accepted)).ToList();
        var fired = _runs.Where(run => run.Outcome?.Fired == true).Select(run => run.Trial.Kind).Distinct();
        var upgrade = _upgrade is null ? Verdict.Passed : _upgrade.IsAccepted ? Verdict.Accepted : Verdict.Failed;
        var steps = StepRecord.Of(reference, Options.StepNames);
        return new ExploreResult
        {
            Findings = findings,
            Accepted = accepted,
            FiredKinds = [.. Options.UpgradeStep is null ? fired : fired.Append(FaultChoice.Upgrade)],
            Suspects = confirmed is null ? suspects : null,
            Results = Options.UpgradeStep is null ? results : [new(FaultChoice.Upgrade, upgrade, reference.Duration, _upgrade), .. results],
            Faults = [.. results.Where(result => result.Verdict != Verdict.NotRun).Select(result => result.Name)],
            NotFired = [.. results.Where(result => result.Verdict == Verdict.NotFired).Select(result => result.Name)],
            Unconfirmed = [.. results.Where(result => result.Verdict == Verdict.Unconfirmed).Select(result => result.Name)],
            NotApplied = [.. _plan?.NotApplied() ?? []],
            Warnings = [.. WarningsOf(reference, steps, [.. findings, .. suspects])],
            UnusedPermissions = Permissions.Unused(reference.Grants,
                [.. _runs.SelectMany(run => run.Outcome?.UsedPermissions ?? []).Union(reference.UsedPermissions)]),
            FailuresWithoutFaults = [.. controls.Union(FailuresBeforeFaults())],
            Noise = _experiment.Expected is null ? [] : [.. _experiment.Noise],
            GoodRun = reference.Record,
            Steps = steps,
            Secrets = Options.Secrets,
        };
    }

    private FaultResult ResultOf(Attempt run, List<Finding> findings, List<Finding> suspects, List<Finding> accepted)
    {
        if (accepted.Find(Has) is { } known) return new(run.Trial.Name, Verdict.Accepted, run.Outcome!.Duration, known);
        var (finding, suspect) = (findings.Find(Has), suspects.Find(Has));
        var verdict = run.Outcome is null ? Verdict.NotRun
            : finding is not null ? Verdict.Failed
            : suspect is not null ? Verdict.Suspect
            : HasFailed(run) ? Verdict.Unconfirmed
            : run.Outcome.Fired ? Verdict.Passed : Verdict.NotFired;
        return new(run.Trial.Name, verdict, run.Outcome?.Duration ?? TimeSpan.Zero, finding ?? suspect);

        bool Has(Finding candidate) => candidate.Faults.Contains(run.Trial.Name);
    }

    private IEnumerable<string> WarningsOf(Outcome reference, List<StepRecord> steps, List<Finding> shown) =>
    [
        .. Warnings.OfRemarks(_runs.Where(run => run.Outcome is not null).Select(run => ($"with \"{run.Trial.Name}\"", run.Outcome!))
            .Prepend((RunPool.WithoutFaults, reference))),
        .. Warnings.OfGoodRun(reference, steps, Options),
        .. _seenOnce.Select(disruption => $"In one of the two upgrades without faults, {disruption.Text}"),
        .. Warnings.OfSecrets(shown.Select(finding => finding.BadRun).Append(reference.Record), Options),
    ];

    /// <summary>Reports what both runs without faults have in common.</summary>
    private void JudgeUpgrade(Outcome first, Outcome second)
    {
        List<Disruption> ofFirst = [.. first.Disruptions, .. Disruption.OfValues(first, second)];
        List<Disruption> ofSecond = [.. second.Disruptions, .. Disruption.OfValues(second, first)];
        var common = ofFirst.Select(own => own.Key).Intersect(ofSecond.Select(own => own.Key)).ToHashSet();
        _seenOnce = [.. ofFirst.Concat(ofSecond).Where(own => !common.Contains(own.Key))];
        _upgrade = UpgradeFinding(first, [.. ofFirst.Where(own => common.Contains(own.Key)).Select(own => own.Text).Distinct()]);
    }

    private Finding? UpgradeFinding(Outcome first, List<string> lines)
    {
        var problem = string.Join('\n', first.Failure is { } failure ? lines.Prepend(failure.Problem) : lines);
        if (problem is "") return null;
        var upgrade = first with { Hit = first.Writes.FirstOrDefault(write => write.Sequence > first.Pauses[^1].Sequence) };
        var log = first.Record with { FaultLine = first.Record.Log.ToList().IndexOf(Supervisor.Upgraded) is >= 0 and var at ? at : null };
        var kind = first.Failure?.Kind == FindingKind.NeverAtRest ? FindingKind.NeverAtRest : FindingKind.DisruptiveUpgrade;
        Failure?[] failures = [first.Failure, new Failure(FindingKind.DisruptiveUpgrade, string.Join('\n', lines))];
        var damage = failures.OfType<Failure>().SelectMany(_experiment.Symptoms.Describe).Distinct();
        return new(kind, problem, [FaultChoice.Upgrade], Excerpts.OfWrites(upgrade), Excerpts.OfLog(log))
        {
            Symptoms = [.. damage.Select(line => new Symptom(FaultChoice.Upgrade, line))],
            Accepts = Options.Accepts,
            Note = problem.Contains(" was refused: ", StringComparison.Ordinal)
                ? "A refusal usually means that a field is immutable, or that the new role lacks a permission."
                : $"If a change is intended, leave it out with {Options.Wording.Option(nameof(Options.Ignore))}.",
            Wording = Options.Wording,
        };
    }
}
