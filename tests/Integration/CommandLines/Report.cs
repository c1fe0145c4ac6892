using System.Text;

namespace MiniKube.Integration.Tests.CommandLines;

/// <param name="Kind">The worst kind of difference that is not known; null if there is none.</param>
/// <param name="IsKnown">There are differences, and all of them are known.</param>
internal sealed record Verdict(Line Line, Outcome Kubectl, Outcome Mk, string? Kind, bool IsKnown);

/// <summary>The verdicts of one run, as text.</summary>
internal sealed record Report(int Minor, List<Verdict> Verdicts)
{
    private const int MaxExamples = 12;
    private const int MaxWidth = 220;

    public List<Verdict> Different => [.. Verdicts.Where(v => v.Kind is not null)];

    public int Writing => Verdicts.Count(v => !v.Mk.IsHandedOver && v.Kubectl.HasWritten);

    public string Summary =>
        $"{Verdicts.Count} lines with kubectl 1.{Minor}: {Writing} write ({100 * Writing / Math.Max(1, Verdicts.Count)}%), "
        + $"{Verdicts.Count(v => v.Mk.IsHandedOver)} are handed over or refused by name, {Verdicts.Count(v => v.IsKnown)} differ as known, "
        + $"{Different.Count} differ ({string.Join(", ", Outcome.Kinds.Select(k => $"{k}: {Verdicts.Count(v => v.Kind == k)}"))})";

    /// <summary>By verb and kind, the shortest line for each distinct difference.</summary>
    public string Compact()
    {
        var text = new StringBuilder();
        foreach (var group in Different.GroupBy(v => (v.Line.Verb, Kind: v.Kind!))
            .OrderBy(g => g.Key.Verb, StringComparer.Ordinal).ThenBy(g => Array.IndexOf(Outcome.Kinds, g.Key.Kind)))
        {
            text.Append($"== {group.Key.Verb}, {group.Key.Kind}: {group.Count()}\n");
            foreach (var same in group.OrderBy(v => v.Line.Text.Length).GroupBy(Excerpt).Take(MaxExamples))
                text.Append($"{same.First().Line.Text}{(same.Count() > 1 ? $"   # and {same.Count() - 1} more" : "")}\n{same.Key}");
        }

        return $"{text}\n{Summary}";
    }

    /// <summary>Everything that both programs did with each line.</summary>
    public string Full() => string.Concat(Verdicts.Select(v => v switch
    {
        { Mk.IsHandedOver: true } => $"== handed over: {v.Line.Text}\n",
        { Kind: null, IsKnown: false } => $"== alike: {v.Line.Text}\n{v.Mk}",
        _ => $"== {v.Kind ?? "known"}: {v.Line.Text}\n-- kubectl\n{v.Kubectl}-- mk\n{v.Mk}",
    })) + Summary;

    /// <summary>The first line that differs, from a little before its first different character.</summary>
    private static string Excerpt(Verdict verdict)
    {
        var (theirs, ours) = (verdict.Kubectl[verdict.Kind!], verdict.Mk[verdict.Kind!]);
        int common = theirs.AsSpan().CommonPrefixLength(ours);
        int start = Math.Max(theirs.AsSpan(0, common).LastIndexOf('\n') + 1, common - (MaxWidth / 2));
        string Side(string text, Outcome outcome)
        {
            string shown = text.Length > start ? text[start..].Split('\n')[0] : "(nothing)";
            if (verdict.Kind != "error text" && outcome.ExitCode != 0) shown += $"   [{outcome.Error.Split('\n')[0]}]";
            return shown[..Math.Min(shown.Length, MaxWidth)];
        }

        return $"    kubectl: {Side(theirs, verdict.Kubectl)}\n    mk:      {Side(ours, verdict.Mk)}\n";
    }
}
