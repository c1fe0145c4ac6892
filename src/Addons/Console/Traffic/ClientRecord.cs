using MiniKube.Addons.Console.Watching;

namespace MiniKube.Addons.Console.Traffic;

/// <summary>How a request of the console was served.</summary>
/// <param name="Sent">When it was sent.</param>
/// <param name="Error">Null if it succeeded.</param>
/// <param name="IsStale">Whether the API server has warned that its response may be out of date.</param>
internal sealed record Outcome(DateTimeOffset Sent, double Seconds, string? Error, bool IsStale = false);

/// <summary>Turns the outcomes of one client's requests into entries of the timeline: one when they begin to fail, and one when that is
/// over.</summary>
/// <param name="requests">What they are called, in the plural: <c>Writes to the API</c>.</param>
internal sealed class ClientRecord(string requests)
{
    /// <summary>How many requests in a row must succeed before a failure counts as ended.</summary>
    private const int SuccessesInARow = 5;

    private DateTimeOffset _failingSince;
    private DateTimeOffset _succeedingSince;
    private int _failures;
    private int _successes;

    public TimelineEntry? Add(Outcome outcome)
    {
        if (outcome.Error is not null)
        {
            _successes = 0;
            if (_failures++ > 0) return null;
            _failingSince = outcome.Sent;
            return Entry(outcome.Sent.AddSeconds(outcome.Seconds), "failure", $"{requests} fail: {outcome.Error}");
        }

        if (_failures == 0) return null;
        if (_successes++ == 0) _succeedingSince = outcome.Sent.AddSeconds(outcome.Seconds);
        if (_successes < SuccessesInARow) return null;
        var text = $"{requests} succeed again after {(_succeedingSince - _failingSince).TotalSeconds:0} s; {_failures} failed";
        _failures = 0;
        return Entry(_succeedingSince, "success", text);
    }

    private static TimelineEntry Entry(DateTimeOffset time, string kind, string text) => new(time, kind, "", text, "a client");
}
