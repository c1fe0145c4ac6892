using System.Text.RegularExpressions;

namespace MiniKube.Testing.Comparing;

/// <summary>Tells the differences between runs without faults that show a race from those that are noise. A race chooses among a few
/// words or objects, so runs repeat each other. A random word or name is new in each run.</summary>
/// <param name="states">Those of all runs at one place of the scenario. With only two, no difference can be told to be random.</param>
internal sealed partial class Choices(IReadOnlyList<State> states)
{
    private const int MinRunsForRepeats = 3;

    /// <param name="countsObjects">Between two steps, an operator may rightly have other objects for a while.</param>
    public IEnumerable<Difference> In(State state, Expectation expected, bool countsObjects) =>
        state.DifferencesFrom(expected.State, expected.Noise).Where(difference => difference switch
        {
            WrongField field => IsWord(field) && ValuesOf(state, field) != ValuesOf(expected.State, field) && !IsRandom(field),
            MissingObject or ExtraObject => countsObjects && !IsRandom(difference.Subject),
            _ => countsObjects && difference is WrongCount,
        });

    private static bool IsWord(WrongField field) => !field.Path.EndsWith("message", StringComparison.OrdinalIgnoreCase)
        && Word().IsMatch(field.Actual ?? "false") && Word().IsMatch(field.Expected ?? "false");

    /// <summary>The items of a list without names are ordered by their content, which may be random. So all of them count together.
    /// </summary>
    private static string ValuesOf(State state, WrongField field) => string.Join('\n',
        from item in state.Objects
        where ObjectName.Of(item) == field.Subject
        from pair in item.Fields
        where KeptValues.WithoutIndexes(pair.Key) == KeptValues.WithoutIndexes(field.Path)
        orderby pair.Value
        select pair.Value);

    /// <summary>The map or the list that a field is in, as far as its path can tell.</summary>
    private static string AreaOf(string path) => string.Join('.', path.Split('.', '[').SkipLast(1).Take(2));

    private bool IsRandom(WrongField field) =>
        IsOneOfNew(field.Path, state => [.. state.Paths(field.Subject.ToString()).Where(path => AreaOf(path) == AreaOf(field.Path))])
        || IsOneOfNew(ValuesOf(states[0], field), state => [ValuesOf(state, field)]);

    private bool IsRandom(ObjectName name) => IsOneOfNew(name.ToString(),
        state => [.. state.Objects.Where(item => item.Resource == name.Resource).Select(item => item.Id)]);

    /// <summary>Whether each run has an item that no other run has, and this is one of those.</summary>
    private bool IsOneOfNew(string item, Func<State, HashSet<string>> itemsOf)
    {
        var sets = states.Select(itemsOf).ToList();
        var once = sets.SelectMany(set => set).CountBy(each => each).Where(count => count.Value == 1).Select(c => c.Key).ToHashSet();
        return states.Count >= MinRunsForRepeats && once.Contains(item) && sets.TrueForAll(once.Overlaps);
    }

    /// <summary>Matches a boolean, or a text of at most three words, in JSON.</summary>
    [GeneratedRegex("""^(true|false|"([A-Za-z]+([ _-][A-Za-z]+){0,2})?")$""")]
    private static partial Regex Word();
}
