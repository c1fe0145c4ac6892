using System.Text.RegularExpressions;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Comparing;

/// <summary>Checks the values that cannot be compared between runs, such as addresses and random passwords. If a run without faults
/// writes such a value only once, it must stay in every run.</summary>
internal static partial class KeptValues
{
    public static IEnumerable<NoisyField> RewrittenIn(State? state) =>
        from item in state?.Objects ?? []
        from rewrite in item.Rewrites ?? []
        select new NoisyField(item.Id, rewrite.Path);

    /// <summary>Returns the values that a run has replaced, and that the runs without faults keep.</summary>
    public static IEnumerable<LostValue> LostByFault(State state, Expectation expected)
    {
        var rewritten = expected.Rewritten.Union(RewrittenIn(expected.Later)).ToHashSet();
        return Lost(state, expected.State, rewritten, expected.Noise, isUpgrade: false).Distinct();
    }

    /// <summary>Returns the values that an upgrade has replaced. Any value of a Secret counts.</summary>
    /// <param name="noise">The fields that differ between runs without faults.</param>
    public static IEnumerable<LostValue> LostByUpgrade(State before, State after, IReadOnlySet<NoisyField> noise) =>
        Lost(after, before, RewrittenIn(before).ToHashSet(), noise, isUpgrade: true);

    public static string WithoutIndexes(string path) => Index().Replace(path, "[]");

    private static IEnumerable<LostValue> Lost(State state, State good, HashSet<NoisyField> rewritten,
        IReadOnlySet<NoisyField> noise, bool isUpgrade)
    {
        var random = noise.Select(field => field with { Path = WithoutIndexes(field.Path) }).ToHashSet();
        foreach (var item in state.Objects.Where(item => item.Rewrites is [_, ..]).OrderBy(item => item.Id, StringComparer.Ordinal))
        {
            // An operator may update an object where the run without faults has made a new one.
            var twin = good.Objects.FirstOrDefault(other => other.Id == item.Id && other.Origin?.Predecessors == item.Origin?.Predecessors);
            if (twin is null || noise.Contains(new(item.Id, "*"))) continue;

            foreach (var rewrite in item.Rewrites!.Where(rewrite => !rewritten.Contains(new(item.Id, rewrite.Path))))
            {
                var isSecretData = item.Resource == "secrets" && rewrite.Path.StartsWith("data.", StringComparison.Ordinal);

                // The comparison of runs shows a missing address. It does not show a missing password, which is noise to it.
                var isKeptByTwin = twin.Fields.Keys.Any(path => WithoutIndexes(path) == rewrite.Path);
                if (rewrite.IsRemoved && !(isKeptByTwin && (isSecretData || isUpgrade))) continue;

                var isIncomparable = rewrite.IsMasked || State.IsNoise(random, item.Id, rewrite.Path);
                if (isIncomparable || (isSecretData && isUpgrade))
                {
                    var values = ShownValues(rewrite, state.Secrets);
                    yield return new(ObjectName.Of(item), rewrite.Path, rewrite.IsRemoved, IsByFault: !isUpgrade) { Values = values };
                }
            }
        }
    }

    private static (string Before, string After)? ShownValues(Rewrite rewrite, SecretValues secrets)
    {
        if (rewrite.Before is null || rewrite.After is null)
            return null;

        var old = secrets.Hide(rewrite.Before).ReplaceLineEndings(" ");
        var now = secrets.Hide(rewrite.After).ReplaceLineEndings(" ");
        return (State.Show(old, now)!, State.Show(now, old)!);
    }

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Index();
}
