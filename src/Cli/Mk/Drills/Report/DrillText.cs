using System.Globalization;
using System.Text;
using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Cli.Mk.Printing;

namespace MiniKube.Cli.Mk.Drills.Report;

/// <summary>The words and numbers of drills, in the terminal and in reports.</summary>
public static class DrillText
{
    public static string Name(RequestKind kind) => kind switch
    {
        RequestKind.Write => "API writes",
        RequestKind.Read => "API reads",
        _ => "Service",
    };

    public static string Label(EventKind kind) => kind switch
    {
        EventKind.Load => "load",
        EventKind.Break => "break",
        EventKind.Detected => "noticed",
        EventKind.Recovered => "recovered",
        EventKind.Seen => "seen",
        EventKind.Missed => "MISSED",
        EventKind.Repair => "repair",
        _ => "healthy",
    };

    public static string Seconds(TimeSpan? span) =>
        span is { } s ? string.Create(CultureInfo.InvariantCulture, $"{s.TotalSeconds:0.0}s") : "-";

    public static string Introduction(Drill drill) => $"\n{drill.Title} ({drill.Name})\n\n{drill.Expected}\n";

    public static string Line(TimelineEvent happened)
    {
        var line = $"{Seconds(happened.At),8}  {Label(happened.Kind),-10} {happened.Text}";
        return happened.After is { } after ? $"{line,-86} after {Seconds(after),6}" : line;
    }

    /// <summary>The numbers of a drill and its verdict.</summary>
    public static string Summary(DrillReport report)
    {
        var table = TextTable.Format(["  ", "SENT", "FAILED", "SLOWEST", "ERRORS"], report.Served.Select(s => new[]
        {
            "  " + Name(s.Kind), Number(s.Total), Number(s.Failed), Seconds(s.Slowest), Errors(s),
        }));
        var text = new StringBuilder($"\n{table}\n{string.Concat(Guarantees(report.Load).Select(line => $"  {line}\n"))}\n");
        string[] numbers =
        [
            .. Time("noticed", report.Detected), .. Time("recovered", report.Recovered),
            $"{Number(report.Load.Lost)} of {Number(report.Load.Acknowledged)} acknowledged writes lost",
            $"{Number(report.RestartedPods.Count)} pods restarted without cause",
        ];
        text.Append($"{(report.Passed ? "✓ Passed" : "✗ Failed")}: {string.Join(", ", numbers)}\n");
        foreach (var problem in report.Problems) text.Append($"  ✗ {problem}\n");
        return text.ToString();
    }

    public static string Errors(ServedRequests served) =>
        served.Errors.Count == 0 ? "-" : string.Join(", ", served.Errors.Select(e => $"{e.Value} × {e.Key}"));

    /// <summary>What became of the watches, the shared objects and the writes, a line each.</summary>
    public static IEnumerable<string> Guarantees(LoadResult load)
    {
        yield return $"{load.Watches} watches: {load.MissedEvents} events missed, {load.DuplicateEvents} twice or out of order, "
            + $"{load.StaleWatches} stale, {load.Interruptions} interruptions, {load.RepeatedLists} repeated lists";
        yield return $"{load.History.Operations} concurrent operations on shared objects, {load.History.Unanswered} of unknown outcome: "
            + (load.History.Violations.Count == 0 ? "linearizable" : "NOT linearizable");
        if (load.RolledBack > 0) yield return $"{load.RolledBack} acknowledged writes were undone by restoring the backup, and do not count as lost";
    }

    private static string[] Time(string what, TimeSpan? after) => after is null ? [] : [$"{what} after {Seconds(after)}"];

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);
}
