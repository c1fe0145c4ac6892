using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Cli.Mk.Drills.Load;

namespace MiniKube.Cli.Mk.Drills.Report;

/// <summary>How requests of one kind were served.</summary>
/// <param name="Errors">How many failed with each error.</param>
public sealed record ServedRequests(RequestKind Kind, int Total, int Failed, TimeSpan Slowest, IReadOnlyDictionary<string, int> Errors)
{
    public static IReadOnlyList<ServedRequests> Of(IReadOnlyList<Request> requests) =>
    [
        .. requests.GroupBy(r => r.Kind).OrderBy(g => g.Key).Select(g => new ServedRequests(
            g.Key, g.Count(), g.Count(r => r.Error is not null), g.Max(r => r.Took),
            g.Where(r => r.Error is not null).CountBy(r => r.Error!).OrderByDescending(e => e.Value).ToDictionary())),
    ];
}

/// <summary>The verdict of a drill, and what it is based on.</summary>
public sealed record DrillReport
{
    public required string Name { get; init; }

    public required string Title { get; init; }

    public required string Expected { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public required TimeSpan Duration { get; init; }

    public required IReadOnlyList<TimelineEvent> Events { get; init; }

    public required LoadResult Load { get; init; }

    public required IReadOnlyList<ServedRequests> Served { get; init; }

    /// <summary>Pods that were restarted or replaced without cause.</summary>
    public required IReadOnlyList<string> RestartedPods { get; init; }

    [JsonIgnore]
    public IReadOnlyList<Request> Requests { get; init; } = [];

    /// <summary>The longest time until the cluster noticed a failure; null if the drill does not measure it.</summary>
    public TimeSpan? Detected => Longest(EventKind.Detected);

    /// <summary>The longest time until clients were served again after a command.</summary>
    public TimeSpan? Recovered => Longest(EventKind.Recovered);

    /// <summary>The checks that failed; empty if the drill passed.</summary>
    public IReadOnlyList<string> Problems =>
    [
        .. Events.Where(e => e.Kind == EventKind.Missed).Select(e => $"did not happen: {e.Text}"),
        .. Count(Load.Lost, "acknowledged writes are lost"),
        .. Count(Load.MissedEvents, "events were not reported to watches"),
        .. Count(Load.DuplicateEvents, "events were reported twice or out of order to watches"),
        .. Count(Load.StaleWatches, "watches ended with other objects than the store has"),
        .. Load.History.Violations,
        .. RestartedPods.Select(p => p + " without cause"),
    ];

    public bool Passed => Problems.Count == 0;

    private TimeSpan? Longest(EventKind kind) => Events.Where(e => e.Kind == kind).Max(e => e.After);

    private static IEnumerable<string> Count(int number, string what) => number == 0 ? [] : [$"{number} {what}"];
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(IReadOnlyList<DrillReport>))]
internal sealed partial class DrillJson : JsonSerializerContext;

/// <summary>Writes the reports of a run into a folder.</summary>
public static class ReportFiles
{
    public const string Page = "drills.html";

    public static void Write(string folder, IReadOnlyList<DrillReport> reports)
    {
        Directory.CreateDirectory(folder);
        Replace(Path.Combine(folder, "drills.json"), JsonSerializer.Serialize(reports, DrillJson.Default.IReadOnlyListDrillReport) + "\n");
        Replace(Path.Combine(folder, Page), HtmlReport.Page(reports));
    }

    /// <summary>Never follows a link: this runs as root, and the folder may be another user's.</summary>
    private static void Replace(string file, string text)
    {
        File.Delete(file);
        using var output = new StreamWriter(file, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write });
        output.Write(text);
    }
}
