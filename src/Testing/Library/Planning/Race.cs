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

    /// <summary>Whether it is about a word, in a field or at the end of a name. Names with digits are probably just random.</summary>
    public bool HasWords => Failures.SelectMany(failure => failure.Differences)
        .Any(difference => difference is WrongField || difference.Subject.Name.Split('-')[^1].All(char.IsAsciiLetter));

    /// <param name="runs">Includes the expected one.</param>
    /// <returns>Null if there is no race in what the experiment compares.</returns>
    public static Race? Among(IReadOnlyList<Outcome> runs, Experiment experiment)
    {
        var found = At(null, experiment.Expected!).Concat(experiment.Pauses.SelectMany((expected, step) => At(step, expected)))
            .DistinctBy(seen => seen.Difference.ToString()).ToList();
        return found is [] ? null : new Race(found[0].Run,
            [.. found.GroupBy(seen => seen.Step, seen => seen.Difference).Select(place => new WrongState([.. place], place.Key))]);

        IEnumerable<(Outcome Run, int? Step, Difference Difference)> At(int? step, Expectation expected)
        {
            var reached = runs.Select(run => (Run: run, State: step is { } index ? run.Pauses.ElementAtOrDefault(index)?.State : run.State))
                .Where(each => each.State is not null).ToList();
            var choices = new Choices(reached.ConvertAll(each => each.State!));
            return from each in reached
                   from difference in choices.In(each.State!, expected, countsObjects: step is null)
                   select (each.Run, step, difference);
        }
    }
}
