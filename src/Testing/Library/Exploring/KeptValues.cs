using System.Text.RegularExpressions;

namespace MiniKube.Testing.Exploring;

/// <summary>A field that has lost its first value, and has another or none now.</summary>
/// <param name="Path">Without the indexes of lists.</param>
/// <param name="IsMasked">Whether a value was replaced that the comparison of runs masks, such as an address.</param>
/// <param name="Before">Null if the values must not be shown.</param>
/// <param name="IsRemoved">Whether the field is now empty or missing instead.</param>
internal sealed record Rewrite(string Path, bool IsMasked, string? Before, string? After, bool IsRemoved = false);

/// <summary>Checks the values that cannot be compared between runs, such as addresses and random passwords. If a run without faults
/// writes such a value only once, it must stay in every run.</summary>
internal static partial class KeptValues
{
    private const string Reason = ", but is written only once without faults";

    public static IEnumerable<NoisyField> RewrittenIn(State? state) =>
        from item in state?.Objects ?? []
        from rewrite in item.Rewrites ?? []
        select new NoisyField(item.Id, rewrite.Path);

    /// <summary>Returns a line for each value that a run has replaced, and that the runs without faults keep.</summary>
    public static IEnumerable<string> LostByFault(State state, Expectation expected)
    {
        var rewritten = expected.Rewritten.Union(RewrittenIn(expected.Later)).ToHashSet();
        var lost = Lost(state, expected.State, rewritten, expected.Noise, isUpgrade: false);
        return lost.Select(field => Describe(field, state.Secrets) + Reason).Distinct();
    }

    /// <summary>Returns the values that an upgrade has replaced, each with its text. Any value of a Secret counts.</summary>
    /// <param name="noise">The fields that differ between runs without faults.</param>
    public static IEnumerable<(NoisyField Field, string Text)> LostByUpgrade(State before, State after, IReadOnlySet<NoisyField> noise) =>
        Lost(after, before, RewrittenIn(before).ToHashSet(), noise, isUpgrade: true)
            .Select(field => (new NoisyField(field.Id, field.Rewrite.Path), Describe(field, after.Secrets)));

    /// <summary>Removes the old and the new value from a line of this class, because they differ between runs.</summary>
    public static string WithoutValues(string line) => Values().Replace(line, "");

    private static IEnumerable<(string Id, Rewrite Rewrite)> Lost(State state, State good, HashSet<NoisyField> rewritten,
        IReadOnlySet<NoisyField> noise, bool isUpgrade)
    {
        var random = noise.Select(field => field with { Path = Index().Replace(field.Path, "[]") }).ToHashSet();
        foreach (var item in state.Objects.Where(item => item.Rewrites is [_, ..]).OrderBy(item => item.Id, StringComparer.Ordinal))
        {
            // An operator may update an object where the run without faults has made a new one.
            var twin = good.Objects.FirstOrDefault(other => other.Id == item.Id && other.Origin?.Predecessors == item.Origin?.Predecessors);
            if (twin is null || noise.Contains(new(item.Id, "*"))) continue;

            foreach (var rewrite in item.Rewrites!.Where(rewrite => !rewritten.Contains(new(item.Id, rewrite.Path))))
            {
                var isSecretData = item.Resource == "secrets" && rewrite.Path.StartsWith("data.", StringComparison.Ordinal);

                // The comparison of runs shows a missing address. It does not show a missing password, which is noise to it.
                var isKeptByTwin = twin.Fields.Keys.Any(path => Index().Replace(path, "[]") == rewrite.Path);
                if (rewrite.IsRemoved && !(isKeptByTwin && (isSecretData || isUpgrade))) continue;

                var isIncomparable = rewrite.IsMasked || State.IsNoise(random, item.Id, rewrite.Path);
                if (isIncomparable || (isSecretData && isUpgrade)) yield return (item.Id, rewrite);
            }
        }
    }

    private static string Describe((string Id, Rewrite Rewrite) field, SecretValues secrets)
    {
        var line = $"{field.Id}: {field.Rewrite.Path} {(field.Rewrite.IsRemoved ? "was removed" : "changed")}";
        if (field.Rewrite is not { Before: { } before, After: { } after }) return line;
        var old = secrets.Hide(before).ReplaceLineEndings(" ");
        var now = secrets.Hide(after).ReplaceLineEndings(" ");
        return $"{line} from \"{State.Show(old, now)}\" to \"{State.Show(now, old)}\"";
    }

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Index();

    [GeneratedRegex($"(?<= changed) from .*(?={Reason}$)", RegexOptions.Multiline)]
    private static partial Regex Values();
}
