using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Evidence;

/// <summary>Chooses the few writes and log lines that a terminal shows of a run: those at the fault, or the last if there is none.
/// Repetitions are counted instead of shown.</summary>
internal static class Excerpts
{
    private const int LinesBeforeFault = 4, MaxLaterErrors = 5;

    private static readonly string[] ErrorWords = ["error", "fail", "panic", "fatal", "exception", "(exit code", "(threw"];

    /// <summary>The writes of the operator and the scenario that changed something or were refused.</summary>
    public static List<string> OfWrites(Outcome run)
    {
        var writes = run.Writes.Where(w => (run.IsOfOperator(w) || w.OfUser) && (w.Changed || w.Reason is not null)).ToList();
        var lines = writes.Select(write => new Line(TextOf(write, run), !write.Changed));
        return Choose([.. lines], run.Hit is { } hit ? writes.Count(write => write.Sequence < hit.Sequence) : null, "write");
    }

    public static List<string> OfLog(RunRecord run) =>
        Choose([.. run.Log.Select(Report.Shorten).Select(line => new Line(line, IsError(line)))], run.FaultLine, "line");

    public static bool IsError(string line) => Array.Exists(ErrorWords, word => line.Contains(word, StringComparison.OrdinalIgnoreCase));

    private static string TextOf(JournalEntry write, Outcome run)
    {
        var author = run.IsOfOperator(write) ? "operator" : "scenario";
        return $"{author}: {write}{(run.HasLostResponse && write == run.Hit ? " (its response was lost)" : "")}";
    }

    /// <summary>Errors that come too late for the excerpt take the place of its last lines.</summary>
    private static List<string> Choose(List<Line> all, int? fault, string noun)
    {
        var (before, after) = (Collapse(all.Take(fault ?? all.Count)), Collapse(all.Skip(fault ?? all.Count)));
        var lead = before.TakeLast(Math.Max(LinesBeforeFault, Report.MaxLines - after.Count)).ToList();
        var room = Report.MaxLines - lead.Count;
        var late = after.Skip(room).Where(line => line.IsError).Take(MaxLaterErrors).ToList();
        var shown = after.Where((line, index) => line.IsError ? index < room || late.Contains(line) : index < room - late.Count).ToList();
        List<string> lines = [.. lead.Concat(shown).Select(line => line.ToString())];
        if (after.Count > shown.Count)
            lines.Add($"({Report.Count(after.Except(shown).Sum(line => line.Count), $"other {noun}")} left out)");
        return lines;
    }

    /// <summary>An error is shown once. Other lines are counted only if they follow each other.</summary>
    private static List<Line> Collapse(IEnumerable<Line> lines)
    {
        var (kept, errors) = (new List<Line>(), new Dictionary<string, Line>(StringComparer.Ordinal));
        foreach (var line in lines)
        {
            var same = line.IsError ? errors.GetValueOrDefault(Report.WithoutNumbers(line.Text))
                : kept is [.., var last] && last.Text == line.Text ? last : null;
            if (same is not null) same.Count++;
            else kept.Add(line);
            if (line.IsError) errors.TryAdd(Report.WithoutNumbers(line.Text), line);
        }

        return kept;
    }

    private sealed class Line(string text, bool isError)
    {
        public string Text => text;

        public bool IsError => isError;

        public int Count { get; set; } = 1;

        public override string ToString() => Count == 1 ? text : $"{text} ({Report.Count(Count, "time")})";
    }
}
