using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>The events about an object, at the end of its description.</summary>
internal static class EventTable
{
    public static TabbedText Events(this TabbedText text, IReadOnlyList<Event> events, DateTimeOffset now)
    {
        if (events.Count == 0) return text.Add(0, "Events:\t<none>");
        text.Flush();
        return text.Add(0, "Events:").Add(1, "Type\tReason\tAge\tFrom\tMessage").Add(1, "----\t------\t----\t----\t-------")
            .Lines(1, events.OrderBy(e => e.LastTimestamp?.Value).Select(e => Row(e, now)));
    }

    private static string Row(Event e, DateTimeOffset now)
    {
        var from = Pieces.IfAny(e.Source?.Component) ?? e.ReportingComponent;
        var part = e.InvolvedObject?.FieldPath is { Length: > 0 } path ? path + ": " : "";
        return $"{e.Type}\t{e.Reason}\t{When(e, now)}\t{from}\t{part}{e.Message?.Trim()}";
    }

    private static string When(Event e, DateTimeOffset now)
    {
        var first = Pieces.Since(e.EventTime?.Value ?? e.FirstTimestamp?.Value, now);
        return e.Series is { } series ? $"{Pieces.Since(series.LastObservedTime, now)} (x{series.Count ?? 0} over {first})"
            : e.Count > 1 ? $"{Pieces.Since(e.LastTimestamp, now)} (x{e.Count} over {first})"
            : first;
    }
}
