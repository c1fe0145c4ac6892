namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Applies the values of an option to the list that a cluster has saved. A value is added, <c>NAME-</c> removes an entry as in
/// <c>kubectl label</c>, and <c>none</c> removes all saved entries. Applying the same values again changes nothing.</summary>
internal static class ListChange
{
    public const string None = "none";

    public static bool IsRemoval(string value) => value.EndsWith('-');

    /// <summary>The values of an option, each of which may be a list with commas.</summary>
    public static List<string> Split(IEnumerable<string>? lists) =>
        [.. (lists ?? []).SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))];

    /// <param name="names">Whether a value names an entry, and so replaces or removes it. By default, they must be equal.</param>
    public static List<string> Apply(IEnumerable<string>? saved, IReadOnlyList<string> values, Func<string, string, bool>? names = null)
    {
        var entries = values.Contains(None, StringComparer.Ordinal) ? [] : saved ?? [];
        return Merge(entries, values.Where(value => value is not None), names ?? StringComparer.Ordinal.Equals);
    }

    /// <summary>Like <see cref="Apply"/>, but <c>none</c> is an ordinary value.</summary>
    public static List<string> Merge(IEnumerable<string> saved, IEnumerable<string> values, Func<string, string, bool> names)
    {
        List<string> entries = [.. saved];
        foreach (var value in values)
        {
            if (IsRemoval(value))
            {
                entries.RemoveAll(entry => names(value[..^1], entry));
                continue;
            }

            // An entry keeps its place, so that repeating a command restarts nothing.
            var place = entries.FindIndex(entry => names(value, entry));
            entries.RemoveAll(entry => names(value, entry));
            entries.Insert(place < 0 ? entries.Count : place, value);
        }

        return entries;
    }
}
