using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;

namespace MiniKube.Testing.Findings;

/// <summary>Turns runs that have failed into findings.</summary>
internal sealed class FindingBuilder(Experiment experiment)
{
    private ExploreOptions Options => experiment.Options;

    /// <summary>Groups the runs that have failed in the same way. The fault that is easiest to understand comes first.</summary>
    public List<List<Attempt>> Group(IEnumerable<Attempt> failed) =>
        [.. failed.OrderBy(run => run.Trial.Handling).GroupBy(run => experiment.GroupOf(run.Outcome!)).Select(group => group.ToList())];

    /// <summary>Returns a finding for each group of runs that have not been repeated.</summary>
    public List<Finding> Unconfirmed(IEnumerable<Attempt> failed) =>
        Group(failed).ConvertAll(group => Build(group, group[0], isConfirmed: false));

    /// <param name="shown">The run whose details the finding has.</param>
    public Finding Build(IEnumerable<Attempt> group, Attempt shown, bool isConfirmed)
    {
        var outcome = shown.Outcome!;
        var failure = experiment.FailureOf(outcome)!;
        List<string> names = [.. group.Select(run => run.Trial.Name).OrderBy(name => name != shown.Trial.Name)];
        return new(failure.Kind, failure.Problem, names, Excerpts.OfWrites(outcome), Excerpts.OfLog(outcome.Record))
        {
            BadRun = outcome.Record,
            Symptoms = [.. group.Append(shown).SelectMany(run => experiment.SymptomsOf(run.Trial, run.Outcome!)).Distinct()],
            Note = isConfirmed && failure is WrongState ? HowLongItLasted() : failure.Advice(Options.Wording),
            Wording = Options.Wording,
            Accepts = Options.Accepts,
        };
    }

    private string HowLongItLasted()
    {
        var seconds = Math.Max(Options.ConfirmingPatience.TotalSeconds, Options.Horizon.TotalSeconds);
        return FormattableString.Invariant($"The difference lasted at least {seconds:0.#} s. ")
            + $"If the operator repairs it on a longer timer, raise {Options.Wording.Option(nameof(Options.Patience))}.";
    }
}
