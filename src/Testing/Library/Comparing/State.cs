using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Comparing;

/// <summary>A field that differs between runs without faults. A final <c>*</c> stands for any text.</summary>
internal readonly record struct NoisyField(string Id, string Path)
{
    public override string ToString() => $"{Id}: {Path}";
}

/// <summary>All objects of a cluster at one time.</summary>
internal sealed class State(IReadOnlyList<ObjectState> objects)
{
    private const int MaxValueLength = 120, MinRandomLength = 5;
    private const string Claims = "persistentvolumeclaims", Volumes = "persistentvolumes";

    private readonly ILookup<string, ObjectState> _objects = objects.ToLookup(item => item.Id);

    public SecretValues Secrets { get; init; } = new();

    /// <summary>Whether the operator may have missed a change that the scenario has taken back, and so had no reason to replace anything.
    /// </summary>
    public bool MayHaveSkipped { get; init; }

    /// <summary>Whether the operator has seen only the second of two edits. Storage is then judged by its data: a claim that only the first
    /// edit needed may be missing, but one that the first edit should have deleted must not have kept its data.</summary>
    public bool HasMissedEdit { get; init; }

    public IReadOnlyList<ObjectState> Objects => objects;

    public bool HasReplacements => objects.Any(item => item.Origin?.Predecessors > 0);

    /// <summary>Each way in which this state differs from the expected one, in a fixed order.</summary>
    public List<Difference> DifferencesFrom(State expected, IReadOnlySet<NoisyField> noise) =>
    [
        .. ChangesSince(HasMissedEdit ? expected.WithoutStorageThatIsNotIn(this) : expected, noise),
        .. Ids(expected).Where(id => !IsNoise(noise, id, Origin.Path)).Select(id => OtherIdentity(id, expected)).OfType<Difference>(),
    ];

    /// <summary>The differences, apart from objects that were made again.</summary>
    public List<Difference> ChangesSince(State earlier, IReadOnlySet<NoisyField>? noise) =>
    [
        .. Ids(earlier).Where(id => noise?.Contains(new(id, "*")) != true)
            .SelectMany(id => Differences(id, earlier, noise ?? new HashSet<NoisyField>())),
    ];

    public IEnumerable<NoisyField> ObjectsThatDiffer(State other) =>
        Ids(other).Where(id => _objects[id].Count() != other._objects[id].Count()).Select(id => new NoisyField(id, "*"));

    /// <summary>The fields that differ between objects that both states have equally often.</summary>
    public IEnumerable<NoisyField> FieldsThatDiffer(State other) => Ids(other)
        .Where(id => _objects[id].Count() == other._objects[id].Count())
        .SelectMany(id => PathsThatDiffer(id, other).Select(path => new NoisyField(id, path)));

    /// <summary>Where each state has an object that the other lacks, and their names begin alike, they are taken to be random.</summary>
    /// <returns>The resources and the beginnings of the names, as <c>RESOURCE/PREFIX</c>.</returns>
    public IEnumerable<string> RandomNames(State other) => (
        from own in Lacking(other)
        let prefix = other.Lacking(this).Where(item => item.Resource == own.Resource).Select(item => CommonWords(own.Name, item.Name))
            .MaxBy(words => words.Length)
        where prefix is { Length: > 0 } && !other.Lacking(this).Any(item => (item.Resource, item.Name) == (own.Resource, own.Name))
        select $"{own.Resource}/{prefix}").Distinct();

    private State WithoutStorageThatIsNotIn(State other)
    {
        var claims = Lacking(other).Where(item => item.Resource == Claims).ToList();
        return new([.. objects.Except(claims).Where(item => item.Resource != Volumes || !claims.Exists(claim =>
            item.Fields.GetValueOrDefault("spec.claimRef.name") == $"\"{claim.Name}\""
            && item.Fields.GetValueOrDefault("spec.claimRef.namespace") == $"\"{claim.Namespace}\""))]);
    }

    private IEnumerable<string> PathsThatDiffer(string id, State other)
    {
        if ((OtherIdentity(id, other) ?? other.OtherIdentity(id, this)) is not null) yield return Origin.Path;
        var (own, others) = (Paths(id), other.Paths(id));
        foreach (var path in own.Union(others).Where(path => !Values(id, path).SequenceEqual(other.Values(id, path))))
        {
            var twins = !others.Contains(path) ? others.Except(own) : !own.Contains(path) ? own.Except(others) : [];
            yield return twins.Select(twin => RandomKey(path, twin)).MaxBy(pattern => pattern?.Length ?? 0) ?? path;
        }
    }

    /// <summary>The pattern for two paths that differ in one word with a digit, such as a hash. Otherwise null.</summary>
    private static string? RandomKey(string path, string twin)
    {
        var start = path.AsSpan(0, path.AsSpan().CommonPrefixLength(twin)).LastIndexOfAny("-./[") + 1;
        var (first, second) = (Word(path), Word(twin));
        return Math.Min(first.Length, second.Length) >= MinRandomLength && (first + second).Any(char.IsAsciiDigit)
            && path[(start + first.Length)..] == twin[(start + second.Length)..] ? $"{path[..start]}*" : null;

        string Word(string text) => string.Concat(text.Skip(start).TakeWhile(char.IsAsciiLetterOrDigit));
    }

    public static bool IsNoise(IReadOnlySet<NoisyField> noise, string id, string path) => noise.Contains(new(id, path))
        || noise.Any(field => field.Id == id && field.Path.EndsWith('*') && path.StartsWith(field.Path[..^1], StringComparison.Ordinal));

    /// <summary>Objects with one generated name are compared in the order of their creation.</summary>
    private Difference? OtherIdentity(string id, State expected)
    {
        if (_objects[id].Count() != expected._objects[id].Count())
            return null;

        var name = ObjectName.Of(_objects[id].First());
        var pairs = Origins(id).Zip(expected.Origins(id)).ToList();
        if (pairs.Exists(pair => pair.First.IsNewerThan(pair.Second)))
            return new NeedlessReplacement(name);

        var mustBeReplaced = !MayHaveSkipped || (HasMissedEdit && name.Resource == Claims);
        return mustBeReplaced && pairs.Exists(pair => pair.First.IsOlderThan(pair.Second)) ? new MissingReplacement(name) : null;
    }

    private IEnumerable<Origin> Origins(string id) =>
        _objects[id].Select(item => item.Origin).OfType<Origin>().OrderBy(origin => (origin.Step, origin.Predecessors, origin.Replaced));

    public HashSet<string> Paths(string id) => [.. _objects[id].SelectMany(item => item.Fields.Keys)];

    private static string CommonWords(string first, string second)
    {
        var common = first[..first.AsSpan().CommonPrefixLength(second)];
        return common[..(common.AsSpan().LastIndexOfAny('-', '.') + 1)];
    }

    private ObjectName? OwnerOf(ObjectState item) =>
        item.Identity?.Owner is { } uid && objects.FirstOrDefault(other => other.Identity?.Uid == uid) is { } owner
            ? ObjectName.Of(owner)
            : null;

    private List<Difference> Differences(string id, State other, IReadOnlySet<NoisyField> noise)
    {
        var (actual, expected) = (_objects[id].ToList(), other._objects[id].ToList());
        var name = ObjectName.Of(actual.Concat(expected).First());
        if (actual.Count == 0)
            return [new MissingObject(name, other.OwnerOf(expected[0]))];
        if (expected.Count == 0)
            return [new ExtraObject(name, OwnerOf(actual[0]))];

        List<Difference> lines = actual.Count == expected.Count ? [] : [new WrongCount(name, actual.Count, expected.Count)];

        // Of several objects with one name, the most similar are compared.
        var pairs = actual.SelectMany(a => expected.Select(e => (Actual: a, Expected: e, Lines: Fields(a, e, noise))))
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

    private List<WrongField> Fields(ObjectState actual, ObjectState expected, IReadOnlySet<NoisyField> noise) =>
    [
        .. actual.Fields.Keys.Union(expected.Fields.Keys)
            .Where(path => !actual.IsSkippedBy(expected, path) && !expected.IsSkippedBy(actual, path))
            .Select(path => (Path: path, Is: actual.Fields.GetValueOrDefault(path), Was: expected.Fields.GetValueOrDefault(path)))
            .Where(f => f.Is != f.Was && !IsNoise(noise, actual.Id, f.Path)).OrderBy(f => f.Path, StringComparer.Ordinal)
            .Select(f => (f.Path, Is: f.Is is null ? null : Secrets.Hide(f.Is), Was: f.Was is null ? null : Secrets.Hide(f.Was)))
            .Select(f => new WrongField(ObjectName.Of(actual), f.Path, Show(f.Is, f.Was), Show(f.Was, f.Is))
            {
                Subtree = f.Is is null ? actual.AbsentPartOf(f.Path) : f.Was is null ? expected.AbsentPartOf(f.Path) : null,
            }),
    ];

    /// <summary>Of a long value, the part in which it differs from the other.</summary>
    public static string? Show(string? value, string? other)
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
