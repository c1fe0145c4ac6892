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
            Note = string.Join('\n', NotesOn(failure, outcome.Heals, isConfirmed).Where(note => note is not "")),
            Heals = outcome.Heals == true,
            Wording = Options.Wording,
            Accepts = Options.Accepts,
        };
    }

    /// <param name="races">There is at least one.</param>
    public Finding Build(IReadOnlyList<Race> races)
    {
        var run = races[0].Run;
        var failures = races.SelectMany(race => race.Failures).ToList();
        var damage = experiment.Symptoms.Describe(new WrongState([.. failures.SelectMany(f => f.Differences).Select(WithoutDirection)]));
        var problem = string.Join('\n', failures.Select(failure => failure.Problem));
        var ignore = Options.Wording.Option(nameof(Options.Ignore));
        return new(FindingKind.Race, problem, [FaultChoice.WithoutFaults], Excerpts.OfWrites(run), Excerpts.OfLog(run.Record))
        {
            BadRun = run.Record,
            Symptoms = [.. damage.Distinct().Select(line => new Symptom(FaultChoice.WithoutFaults, line))],
            Note = $"{HowLongItLasted(Options.Patience)}\n"
                + "Otherwise this is a race: in the operator, or in a scenario that does not wait for it. "
                + $"If it is intended, use {ignore}.",
            Wording = Options.Wording,
            Accepts = Options.Accepts,
        };
    }

    /// <summary>Which side of a race is the usual one can change from search to search, and an accepted finding must cover both.</summary>
    private static Difference WithoutDirection(Difference difference) => difference switch
    {
        WrongField field => field with { Actual = "", Expected = "" },
        _ => new MissingObject(difference.Subject),
    };

    private string[] NotesOn(Failure failure, bool? heals, bool isConfirmed)
    {
        var waited = TimeSpan.FromTicks(Math.Max(Options.ConfirmingPatience.Ticks, Options.Horizon.Ticks));
        return
        [
            isConfirmed && failure is WrongState ? HowLongItLasted(waited) : failure.Advice(Options.Wording),
            heals is null ? "" : $"A restart of the operator {(heals.Value ? "repairs" : "does not repair")} it.",
        ];
    }

    private string HowLongItLasted(TimeSpan time) =>
        FormattableString.Invariant($"The difference lasted at least {time.TotalSeconds:0.#} s. ")
        + $"If the operator repairs it on a longer timer, raise {Options.Wording.Option(nameof(Options.Patience))}.";
}
