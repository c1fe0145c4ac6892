using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Compares an object with its own past, so it sees the values that cannot be compared between runs. Thread-safe.</summary>
internal sealed partial class Rewrites(OldRevisions revisions)
{
    /// <summary>An object in an endless loop is compared with its first writes.</summary>
    private const int MaxWrites = 200;

    private static readonly char[] Separators = [' ', '\t', '\r', '\n', '"', '\'', ',', ';', '[', ']', '{', '}'];

    private readonly ConcurrentDictionary<(string Object, long? Revision), SourceObject?> _versions = new();

    /// <param name="changes">The writes that have changed an object of this name, oldest first.</param>
    /// <returns>Null if the operator has never changed the object after its creation.</returns>
    public async Task<List<Rewrite>?> OfAsync(SourceObject source, List<JournalEntry> changes, StateRequest request, TextMasks masks,
        CancellationToken cancellationToken)
    {
        var life = changes[Math.Max(0, changes.FindLastIndex(IsCreation))..];
        if (!life.Exists(write => write.User == request.Operator && !IsCreation(write))) return null;

        var previous = IsCreation(life[0]) ? [] : await ValuesAsync(life[0], life[0].Revision - 1, masks, cancellationToken);
        var first = new Dictionary<string, string>(previous, StringComparer.Ordinal);
        foreach (var write in life.Take(MaxWrites))
        {
            var values = await ValuesAsync(write, write.Revision, masks, cancellationToken);
            if (IsOwnCertificate(write, values, request)) return null;

            var isOfScenario = write.OfUser && write.User != request.Operator;
            foreach (var (path, value) in values)
            {
                var isSetByScenario = isOfScenario && previous.GetValueOrDefault(path) != value;
                if (isSetByScenario || IsPlaceholder(source, first.GetValueOrDefault(path), value, masks)) first[path] = value;
            }

            previous = values;
        }

        var now = ValuesOf(source, masks);
        var rewrites = first.Select(field => Compare(source, field.Key, field.Value, now.GetValueOrDefault(field.Key, ""), masks));
        return [.. rewrites.OfType<Rewrite>().OrderBy(rewrite => rewrite.Path, StringComparer.Ordinal)];
    }

    private static bool IsCreation(JournalEntry write) => write is { Code: 201, Subresource: "" };

    /// <summary>An operator may issue its own serving certificate again at every start.</summary>
    private static bool IsOwnCertificate(JournalEntry write, Dictionary<string, string> values, StateRequest request)
    {
        // Before an upgrade, the operator may have had another account.
        var isOfOperator = write.User == request.Operator || write.User.StartsWith("system:serviceaccount:", StringComparison.Ordinal);
        return isOfOperator && write.Sequence <= request.After && values.Values.Any(TextMasks.HasPem);
    }

    /// <summary>Whether a field had no real value yet, as when an address follows the word "pending".</summary>
    private static bool IsPlaceholder(SourceObject source, string? earlier, string value, TextMasks masks)
    {
        if (string.IsNullOrEmpty(earlier)) return true;
        if (earlier == value || source.Resource == "secrets") return false;
        return !masks.LastingIn(earlier, isSecret: false).Any() && masks.LastingIn(value, isSecret: false).Any();
    }

    private static Rewrite? Compare(SourceObject source, string path, string before, string now, TextMasks masks)
    {
        if (before == now || before is "") return null;

        var isSecret = source.Resource == "secrets";
        var member = path[(path.LastIndexOf('.') + 1)..];
        if (!isSecret && member is "message" or "reason") return null;
        if (now is "")
        {
            var wasMasked = ObjectFields.IsNodePort(path) || masks.LastingIn(before, isSecret).Any();
            return isSecret || wasMasked ? new Rewrite(path, wasMasked, null, null, IsRemoved: true) : null;
        }

        if (!IsReplaced(Words(before), Words(now))) return null;
        var isMasked = ObjectFields.IsNodePort(path) || IsReplaced(masks.LastingIn(before, isSecret), masks.LastingIn(now, isSecret));
        if (isSecret) return new Rewrite(path, isMasked, null, null);

        var isTime = before.Contains("<time>", StringComparison.Ordinal) || ClockReading().IsMatch(member);
        if (isTime && !isMasked) return null;
        return TextMasks.HasPem(before + now) ? new Rewrite(path, isMasked, null, null) : new Rewrite(path, isMasked, before, now);
    }

    /// <summary>A list that only grows, or only shrinks, has not been replaced.</summary>
    private static bool IsReplaced(IEnumerable<string> before, IEnumerable<string> after)
    {
        var old = before.ToHashSet(StringComparer.Ordinal);
        var now = after.ToHashSet(StringComparer.Ordinal);
        return !old.IsSubsetOf(now) && !now.IsSubsetOf(old);
    }

    private static string[] Words(string text) => text.Split(Separators, StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The items of a list without names share one path, because their order depends on their values.</summary>
    private static Dictionary<string, string> ValuesOf(SourceObject source, TextMasks masks) =>
        new ObjectFields(source, masks, Masking.WithinRun).Read()
            .GroupBy(field => Index().Replace(field.Key, "[]"), field => field.Value)
            .ToDictionary(same => same.Key, same => string.Join(", ", same), StringComparer.Ordinal);

    private async Task<Dictionary<string, string>> ValuesAsync(JournalEntry write, long? revision, TextMasks masks,
        CancellationToken cancellationToken)
    {
        var key = ($"{write.Resource} {write.Namespace}/{write.Name}", revision);
        if (!_versions.TryGetValue(key, out var version))
            _versions[key] = version = await revisions.ReadAsync(write, revision, cancellationToken);
        return version is null ? [] : ValuesOf(version, masks);
    }

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Index();

    /// <summary>Matches the names of fields that hold a time in a format that the masks do not know.</summary>
    [GeneratedRegex("(?i:time|duration|since|updated)|Date|(^|[-_/])(date|at$)|At$")]
    private static partial Regex ClockReading();
}
