using System.Text.Json.Nodes;

namespace MiniKube.Addons.Console.Watching;

/// <summary>One run of <c>mk watch</c>. It dates a problem of unknown age from when it first sees it, so this class tells the page which
/// problems may be older than they seem.</summary>
internal sealed class WatchRun
{
    /// <summary>Some problems are found only after the nodes have been listed, or after several tries.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);

    /// <summary>By the ID and the time of each problem of the last view.</summary>
    private Dictionary<(string, DateTimeOffset), bool> _mayBeOlder = [];
    private DateTimeOffset? _began;

    /// <summary>Adds <c>mayBeOlder</c> to each problem of the next view.</summary>
    public void MarkProblems(JsonNode view)
    {
        var isFirst = _began is null;
        var began = _began ??= view["time"]!.GetValue<DateTimeOffset>();
        var sawCause = !isFirst && view["changes"]!.AsArray().Any(change => (string?)change!["kind"] is "fault" or "end");
        Dictionary<(string, DateTimeOffset), bool> marks = [];
        foreach (var problem in view["problems"]!.AsArray())
        {
            var since = problem!["since"]!.GetValue<DateTimeOffset>();
            var key = (problem["id"]!.GetValue<string>(), since);
            var isEarly = since >= began && since < began + WarmUp;
            marks[key] = _mayBeOlder.GetValueOrDefault(key, isEarly && !sawCause);
            problem["mayBeOlder"] = marks[key];
        }

        _mayBeOlder = marks;
    }
}
