using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Findings;

/// <summary>Builds the result of a search, at its end or at any time before.</summary>
internal sealed class ResultBuilder(SearchState state, SecretValues secrets)
{
    private ExploreOptions Options => state.Experiment.Options;

    public ExploreResult Build()
    {
        var (experiment, reference, upgrade) = state;
        var builder = new FindingBuilder(experiment);
        var suspects = state.Confirmed is null ? builder.Unconfirmed(state.Suspects) : [];
        var race = state.Races.Count > 0 && !Options.OnlyLists ? builder.Build(state.Races) : null;
        List<Finding> confirmed = [.. new[] { upgrade.Finding, race }.OfType<Finding>(), .. state.Confirmed ?? []];
        var findings = confirmed.FindAll(finding => !finding.IsAccepted);
        List<Finding> accepted = [.. confirmed.Except(findings), .. builder.Unconfirmed(state.Attempts.Where(state.IsAccepted))];

        var results = state.Attempts.Select(attempt => ResultOf(attempt, findings, suspects, accepted)).ToList();
        var fired = state.Attempts.Where(attempt => attempt.Outcome?.Fired == true).Select(attempt => attempt.Trial.Kind).Distinct();
        List<FaultResult> ofUpgrade =
            Options.UpgradeStep is null ? [] : [new(FaultChoice.Upgrade, upgrade.Verdict, reference.Duration, upgrade.Finding)];
        List<FaultResult> ofRace = race is null ? []
            : [new(FaultChoice.WithoutFaults, race.IsAccepted ? Verdict.Accepted : Verdict.Failed, reference.Duration, race)];
        var steps = StepRecord.Of(reference, Options.StepNames);
        var usedPermissions = state.Attempts.SelectMany(attempt => attempt.Outcome?.UsedPermissions ?? []).Union(reference.UsedPermissions);
        return new ExploreResult
        {
            Findings = findings,
            Accepted = accepted,
            FiredKinds = [.. fired, .. ofUpgrade.Select(result => result.Name)],
            Suspects = state.Confirmed is null ? suspects : null,
            Results = [.. ofUpgrade, .. ofRace, .. results],
            Faults = [.. results.Where(result => result.Verdict != Verdict.NotRun).Select(result => result.Name)],
            NotFired = [.. results.Where(result => result.Verdict == Verdict.NotFired).Select(result => result.Name)],
            Unconfirmed = [.. results.Where(result => result.Verdict == Verdict.Unconfirmed).Select(result => result.Name)],
            NotApplied = state.NotApplied,
            Warnings = WarningsOf(steps, [.. findings, .. suspects]),
            UnusedPermissions = Permissions.Unused(reference.Grants, [.. usedPermissions]),
            FailuresWithoutFaults = [.. state.FailuresWithoutFaults],
            Noise = experiment.Expected is null ? [] : [.. experiment.Noise],
            GoodRun = reference.Record,
            Steps = steps,
        };
    }

    private FaultResult ResultOf(Attempt attempt, List<Finding> findings, List<Finding> suspects, List<Finding> accepted)
    {
        var name = attempt.Trial.Name;
        if (attempt.Outcome is null)
            return new(name, Verdict.NotRun, TimeSpan.Zero);

        var duration = attempt.Outcome.Duration;
        (List<Finding> Candidates, Verdict Verdict)[] lists =
            [(accepted, Verdict.Accepted), (findings, Verdict.Failed), (suspects, Verdict.Suspect)];
        foreach (var (candidates, verdict) in lists)
        {
            var finding = candidates.Find(candidate => candidate.Faults.Contains(name));
            if (finding is not null)
                return new(name, verdict, duration, finding);
        }

        if (state.HasFailed(attempt))
            return new(name, Verdict.Unconfirmed, duration);
        return new(name, attempt.Outcome.Fired ? Verdict.Passed : Verdict.NotFired, duration);
    }

    private List<string> WarningsOf(List<StepRecord> steps, List<Finding> shown)
    {
        var runs = state.Attempts.Where(attempt => attempt.Outcome is not null)
            .Select(attempt => ($"with \"{attempt.Trial.Name}\"", attempt.Outcome!));
        return
        [
            .. Warnings.OfRemarks(runs.Prepend((FaultChoice.WithoutFaults, state.Reference))),
            .. Warnings.OfGoodRun(state.Reference, steps, Options),
            .. state.Upgrade.SeenOnce.Select(change => $"In one of the two upgrades without faults, {change}"),
            .. Warnings.OfSecrets(shown.Select(finding => finding.BadRun).Append(state.Reference.Record), secrets),
        ];
    }
}
