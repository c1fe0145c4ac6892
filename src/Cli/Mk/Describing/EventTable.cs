using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>The events about an object, at the end of its description.</summary>
internal static class EventTable
{
    public static TabbedText Events(this TabbedText text, IReadOnlyList<Event> events, DateTimeOffset now)
    {
        if (events.Count == 0) return text.Add(0, "Events:\t<none>");
        text.Flush();
        text.Add(0, "Events:").Add(1, "Type\tReason\tAge\tFrom\tMessage").Add(1, "----\t------\t----\t----\t-------");
        foreach (var e in events.OrderBy(Last))
        {
            var from = e.Source?.Component is { Length: > 0 } component ? component : e.ReportingComponent;
            text.Add(1, $"{e.Type}\t{e.Reason}\t{When(e, now)}\t{from}\t{e.Message?.Trim()}");
        }

        return text;
    }

    private static string When(Event e, DateTimeOffset now)
    {
        var count = e.Series?.Count ?? e.Count ?? 1;
        var first = Known(e.FirstTimestamp, e.EventTime) ?? Last(e);
        return count > 1 ? $"{Age.Short(now - Last(e))} (x{count} over {Age.Short(now - first)})" : Age.Short(now - first);
    }

    private static DateTimeOffset Last(Event e) =>
        Known(e.Series?.LastObservedTime, e.LastTimestamp, e.EventTime, e.Metadata?.CreationTimestamp) ?? default;

    /// <summary>The first of these times that is set.</summary>
    private static DateTimeOffset? Known(params ReadOnlySpan<DateTimeOffset?> times)
    {
        foreach (var time in times)
            if (time is not null) return time;
        return null;
    }
}
