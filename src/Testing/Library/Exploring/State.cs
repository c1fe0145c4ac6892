namespace MiniKube.Testing.Exploring;

/// <summary>An object as the host has normalized it.</summary>
internal sealed record ObjectState(string Resource, string Namespace, string Name, Dictionary<string, string> Fields)
{
    /// <summary>Objects with generated names share it.</summary>
    public string Id => $"{Resource} {$"{Namespace}/{Name}".TrimStart('/')}";
}

/// <summary>A field that differs between runs without faults.</summary>
internal readonly record struct NoisyField(string Id, string Path)
{
    public override string ToString() => $"{Id}: {Path}";
}

/// <summary>All objects of a cluster at one time.</summary>
internal sealed class State(IReadOnlyList<ObjectState> objects)
{
    private const int MaxValueLength = 120;

    private readonly ILookup<string, ObjectState> _objects = objects.ToLookup(item => item.Id);

    /// <summary>One line for each way in which this state differs from the expected one, in a fixed order.</summary>
    public List<string> DifferencesFrom(State expected, IReadOnlySet<NoisyField> noise) =>
        [.. Ids(expected).SelectMany(id => Differences(id, [.. _objects[id]], [.. expected._objects[id]], noise))];

    /// <summary>The fields that differ between objects that both states have equally often.</summary>
    public IEnumerable<NoisyField> FieldsThatDiffer(State other) =>
        from id in Ids(other)
        where _objects[id].Count() == other._objects[id].Count()
        from path in _objects[id].Concat(other._objects[id]).SelectMany(item => item.Fields.Keys).Distinct()
        where !Values(id, path).SequenceEqual(other.Values(id, path))
        select new NoisyField(id, path);

    /// <summary>Where each state has an object that the other lacks, and their names begin alike, they are taken to be random.</summary>
    /// <returns>The resources and the beginnings of the names, as <c>RESOURCE/PREFIX</c>.</returns>
    public IEnumerable<string> RandomNames(State other) => (
        from own in Lacking(other)
        let prefix = other.Lacking(this).Where(item => item.Resource == own.Resource).Select(item => CommonWords(own.Name, item.Name))
            .MaxBy(words => words.Length)
        where prefix is { Length: > 0 } && !other.Lacking(this).Any(item => (item.Resource, item.Name) == (own.Resource, own.Name))
        select $"{own.Resource}/{prefix}").Distinct();

    private static string CommonWords(string first, string second)
    {
        var common = first[..first.AsSpan().CommonPrefixLength(second)];
        return common[..(common.AsSpan().LastIndexOfAny('-', '.') + 1)];
    }

    private static List<string> Differences(string id, List<ObjectState> actual, List<ObjectState> expected, IReadOnlySet<NoisyField> noise)
    {
        List<string> lines = actual.Count == expected.Count ? []
            : actual.Count == 0 ? [$"{id} is missing"]
            : expected.Count == 0 ? [$"{id} should not exist"]
            : [FormattableString.Invariant($"{id}: found {actual.Count}, expected {expected.Count}")];

        // Of several objects with one name, the most similar are compared.
        var pairs = actual.SelectMany(a => expected.Select(e => (Actual: a, Expected: e, Lines: Fields(id, a, e, noise))))
            .OrderBy(pair => pair.Lines.Count).ToList();
        foreach (var pair in pairs)
        {
            if (!actual.Contains(pair.Actual) || !expected.Contains(pair.Expected)) continue;
            actual.Remove(pair.Actual);
            expected.Remove(pair.Expected);
            lines.AddRange(pair.Lines);
        }

        return [.. lines.Distinct()];
    }

    private static List<string> Fields(string id, ObjectState actual, ObjectState expected, IReadOnlySet<NoisyField> noise) =>
    [
        .. actual.Fields.Keys.Union(expected.Fields.Keys)
            .Select(path => (Path: path, Is: actual.Fields.GetValueOrDefault(path), Was: expected.Fields.GetValueOrDefault(path)))
            .Where(f => f.Is != f.Was && !noise.Contains(new(id, f.Path))).OrderBy(f => f.Path, StringComparer.Ordinal)
            .Select(f => $"{id}: {f.Path} is {Show(f.Is, f.Was) ?? "missing"}, expected {Show(f.Was, f.Is) ?? "nothing"}"),
    ];

    /// <summary>Of a long value, the part in which it differs from the other.</summary>
    private static string? Show(string? value, string? other)
    {
        if (value is not { Length: > MaxValueLength }) return value;
        var start = Math.Max(0, value.AsSpan().CommonPrefixLength(other) - (MaxValueLength / 3));
        var end = Math.Min(value.Length, start + MaxValueLength);
        return $"{(start > 0 ? "..." : "")}{value[start..end]}{(end < value.Length ? "..." : "")}";
    }

    private IEnumerable<string> Ids(State other) => _objects.Concat(other._objects).Select(same => same.Key).Distinct()
        .Order(StringComparer.Ordinal);

    private IEnumerable<string?> Values(string id, string path) =>
        _objects[id].Select(item => item.Fields.GetValueOrDefault(path)).Order(StringComparer.Ordinal);

    private IEnumerable<ObjectState> Lacking(State other) => objects.Where(item => !other._objects.Contains(item.Id));
}
