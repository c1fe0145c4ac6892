using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Mysteries;

/// <param name="Needs">What the cluster lacks for it; null if nothing.</param>
internal sealed record ListedMystery(string Name, string Grade, string Title, string? Needs)
{
    /// <param name="spec">Null for the cluster that <c>mk up</c> starts by default.</param>
    public static ListedMystery Of(Mystery mystery, ClusterSpec? spec, KindTable kinds) =>
        new(mystery.Name, GradeOf(mystery), mystery.Title, MysteryCatalogue.Needs(mystery, spec ?? new ClusterSpec(), kinds));

    public static string GradeOf(Mystery mystery) => mystery.Grade.ToString().ToLowerInvariant();
}

internal sealed record Solution(string Cause, IReadOnlyList<string> Investigation, IReadOnlyList<string> Repair);

/// <summary>What the learner has been told so far. <c>mk mystery status -o json</c> prints it for the console.</summary>
/// <param name="Solution">Null until it is revealed.</param>
internal sealed record MysteryView(string Name, string Grade, string Title, int Seed, DateTimeOffset Started, bool IsPlayable,
    string Report, IReadOnlyList<string> Hints, int AllHints, bool IsSolved, string? Reason, Solution? Solution)
{
    private const int Width = 100;

    public static MysteryView Of(MysteryState state)
    {
        var mystery = MysteryCatalogue.Find(state.Name);
        var story = mystery.Tell(state.Cast);
        return new MysteryView(state.Name, ListedMystery.GradeOf(mystery), mystery.Title, state.Seed, state.Started, state.IsPlayable,
            story.Report, Typed(story.Hints.Take(state.Hints)), story.Hints.Count, state.IsSolved, state.Reason,
            state.IsRevealed ? new Solution(story.Cause, Typed(story.Investigation), Typed(story.Repair)) : null);
    }

    public string ReportText() => $"{Title} ({Name}, {Grade}, seed {Seed})\n\n{Wrap(Report)}\n";

    public string HintsText() => string.Concat(Hints.Select((hint, i) => $"Hint {i + 1} of {AllHints}:\n{Wrap(hint)}\n"));

    public string SolutionText() => Solution is null ? "" : $"What happened:\n{Wrap(Solution.Cause)}\n\n"
        + $"How to find it:\n  {string.Join("\n  ", Solution.Investigation)}\n\n"
        + $"How to repair it (commands on the machine's files need root):\n  {string.Join("\n  ", Solution.Repair)}\n";

    private static List<string> Typed(IEnumerable<string> texts) => [.. texts.Select(Installation.Hint)];

    /// <summary>Indents a paragraph and breaks it into lines, but not within backticks, so that commands can be copied.</summary>
    private static string Wrap(string text)
    {
        List<string> lines = [" "];
        var word = "";
        foreach (var part in text.Split(' '))
        {
            word += " " + part;
            if (word.Count(c => c == '`') % 2 == 1) continue;
            if (lines[^1].Length > 1 && lines[^1].Length + word.Length > Width) lines.Add(" ");
            lines[^1] += word;
            word = "";
        }

        return string.Join('\n', lines) + word;
    }
}
