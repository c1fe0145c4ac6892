using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;

namespace MiniKube.Testing.Planning;

/// <summary>How runs without faults differ from the expected one, apart from noise.</summary>
/// <param name="Run">The first run that differs.</param>
/// <param name="Failures">One for each place of the scenario, with what any run has shown there. The end comes first.</param>
internal sealed record Race(Outcome Run, IReadOnlyList<WrongState> Failures)
{
    /// <summary>The objects that only some runs have at their end.</summary>
    public IEnumerable<NoisyField> Objects => Failures.SelectMany(failure => failure.Differences)
        .Where(difference => difference is not WrongField).Select(difference => new NoisyField(difference.Subject.ToString(), "*"));

    /// <param name="runs">Includes the expected one.</param>
    /// <returns>Null if there is no race in what the experiment compares.</returns>
    public static Race? Among(IEnumerable<Outcome> runs, Experiment experiment)
    {
        var ended = runs.Where(run => run.State is not null && run.Pauses.Count >= experiment.Pauses.Count).ToList();
        var found = At(null, experiment.Expected!).Concat(experiment.Pauses.SelectMany((expected, step) => At(step, expected)))
            .DistinctBy(seen => seen.Difference.ToString()).ToList();
        return found is [] ? null : new Race(found[0].Run,
            [.. found.GroupBy(seen => seen.Step, seen => seen.Difference).Select(place => new WrongState([.. place], place.Key))]);

        IEnumerable<(Outcome Run, int? Step, Difference Difference)> At(int? step, Expectation expected)
        {
            var states = ended.ConvertAll(run => (step is { } index ? run.Pauses[index].State : run.State)!);
            var choices = new Choices(states);
            return from pair in ended.Zip(states)
                   from difference in choices.In(pair.Second, expected, countsObjects: step is null)
                   select (pair.First, step, difference);
        }
    }
}
