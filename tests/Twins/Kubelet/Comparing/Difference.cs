using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Twins.Tests.Kubelet.Cases;

namespace MiniKube.Twins.Tests.Kubelet.Comparing;

/// <summary>A field in which our node and the original differ.</summary>
internal sealed partial record Difference(string Case, string Field, string Ours, string Original)
{
    private const string Absent = "absent", Never = "never";
    private const int MaxSlackSeconds = 4;

    /// <summary>The field without what is particular to one case.</summary>
    public string Cause => Particulars().Replace(Field, "");

    public static IEnumerable<Difference> InFields(string name, Observation ours, Observation original) =>
        Between(name, ours.Fields, original.Fields);

    /// <summary>Compares how often each line was written, and the order if the lines are the same.</summary>
    public static IEnumerable<Difference> InJournals(string name, Observation ours, Observation original)
    {
        var differences = Between(name, Count(ours.Journal), Count(original.Journal)).ToList();
        if (differences.Count > 0 || ours.Journal.SequenceEqual(original.Journal)) return differences;
        return [new(name, "journal order", string.Join(", ", ours.Journal), string.Join(", ", original.Journal))];

        static Dictionary<string, string> Count(List<string> lines) => lines.CountBy(line => line)
            .ToDictionary(line => $"journal: {line.Key}", line => line.Value.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>A wait that timed out is a difference even if it did so on both nodes, because the case then shows nothing.</summary>
    public static IEnumerable<Difference> InWaits(string name, Observation ours, Observation original)
    {
        foreach (var (wait, took) in ours.Waits)
        {
            var expected = original.Waits.GetValueOrDefault(wait);
            if (took is null || expected is null)
                yield return new(name, $"timeout of {wait}", Seconds(took), Seconds(expected));
            else if (Math.Abs(took.Value - expected.Value) > MaxSlackSeconds)
                yield return new(name, $"{(took < expected ? "shorter" : "longer")} {wait}", Seconds(took), Seconds(expected));
        }

        static string Seconds(double? seconds) => seconds is null ? Never : FormattableString.Invariant($"{seconds}s");
    }

    public override string ToString() => $"{Field}\n      ours:     {Ours}\n      original: {Original}";

    private static IEnumerable<Difference> Between(string name, Dictionary<string, string> ours, Dictionary<string, string> original) =>
        ours.Keys.Union(original.Keys).Order(StringComparer.Ordinal)
            .Select(field => new Difference(name, field, ours.GetValueOrDefault(field, Absent), original.GetValueOrDefault(field, Absent)))
            .Where(difference => difference.Ours != difference.Original);

    [GeneratedRegex(@"^look\d+\.|^after look\d+: |(?<=Statuses)\[\w+\]|(?<=^event \w+ \w+) .*|(?<=^journal):.*|(?<=wait)\d+ .*",
        RegexOptions.Singleline)]
    private static partial Regex Particulars();
}
