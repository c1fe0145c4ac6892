namespace MiniKube.Testing.Comparing;

/// <summary>Turns differences into the lines of a finding: whole objects first, and one line for each subtree of objects or fields.
/// </summary>
internal static class DamageLines
{
    private const int MaxNamed = 3;

    public static IEnumerable<string> Of(IReadOnlyList<Difference> differences)
    {
        var objects = differences.Where(difference => difference is MissingObject or ExtraObject).ToList();
        var counts = differences.OfType<WrongCount>();
        var fields = differences.Except(objects).Except(counts).GroupBy(difference =>
            difference is WrongField { Subtree: { } subtree } field ? (field.Subject, subtree, field.Actual is null) : (object)difference);
        return
        [
            .. objects.GroupBy(difference => RootOf(difference, objects)).OrderBy(tree => tree.Key is ExtraObject).Select(OfObjects),
            .. counts.Select(count => count.ToString()),
            .. fields.Select(same => OfFields([.. same])),
        ];
    }

    /// <summary>The highest owner that is missing too, or should not exist either. The limit ends a cycle of owners.</summary>
    private static Difference RootOf(Difference difference, List<Difference> objects)
    {
        for (var depth = 0; depth < objects.Count; depth++)
        {
            var name = (difference as MissingObject)?.Owner ?? (difference as ExtraObject)?.Owner;
            if (objects.Find(other => other.Subject == name && other.GetType() == difference.GetType()) is not { } owner) break;
            difference = owner;
        }

        return difference;
    }

    private static string OfObjects(IGrouping<Difference, Difference> tree) =>
        tree.Where(owned => owned != tree.Key).Select(owned => owned.Subject.Resource).Distinct().ToList() is [_, ..] resources
            ? $"{tree.Key}, along with the {Listed(resources, int.MaxValue)} below it"
            : tree.Key.ToString();

    private static string OfFields(List<Difference> same)
    {
        if (same is not [WrongField { Subtree: { } subtree } first, _, ..]) return same[0].ToString();
        var names = same.Cast<WrongField>().Select(field => field.Path[subtree.Length..].TrimStart('.')).ToList();
        return $"{first.Subject}: {subtree} {(first.Actual is null ? "is missing" : "should not exist")}, with {Listed(names, MaxNamed)}";
    }

    private static string Listed(List<string> items, int max)
    {
        if (items.Count > max) items = [.. items.Take(max), FormattableString.Invariant($"{items.Count - max} more")];
        return items is [var only] ? only : $"{string.Join(", ", items.SkipLast(1))} and {items[^1]}";
    }
}
