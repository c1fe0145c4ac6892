using MiniKube.Addons.Console.Watching;

namespace MiniKube.Addons.Console.Traffic;

/// <summary>How a request of the console was served.</summary>
/// <param name="Sent">When it was sent.</param>
/// <param name="Error">Null if it succeeded.</param>
/// <param name="IsStale">Whether the API server has warned that its response may be out of date.</param>
internal sealed record Outcome(DateTimeOffset Sent, double Seconds, string? Error, bool IsStale = false)
{
    /// <summary>Null unless this request, or one shortly before it, has failed.</summary>
    public ClientFailure? Failure { get; init; }
}

/// <summary>A time during which some or all requests of a client fail.</summary>
/// <param name="Title">Says which requests, in a sentence without a period.</param>
/// <param name="Error">That of the latest request that has failed.</param>
/// <param name="MayBeOlder">Whether the console's very first request has failed, so that the beginning is not known.</param>
internal sealed record ClientFailure(string Title, string Error, DateTimeOffset Since, bool MayBeOlder);

/// <summary>Turns the outcomes of one client's requests into entries of the timeline: one when they begin to fail, and one when that is
/// over.</summary>
/// <param name="requests">What they are called, in the plural: <c>Writes to the API</c>.</param>
internal sealed class ClientRecord(string requests)
{
    /// <summary>How many requests in a row must succeed before a failure counts as ended.</summary>
    private const int SuccessesInARow = 5;

    private DateTimeOffset _succeedingSince;
    private int _failures;
    private int _successes;
    private bool _hasSucceeded;

    /// <summary>Null while the requests succeed.</summary>
    public ClientFailure? Failure { get; private set; }

    public TimelineEntry? Add(Outcome outcome)
    {
        if (outcome.Error is not null)
        {
            _successes = 0;
            Failure ??= new ClientFailure($"{requests} fail", outcome.Error, outcome.Sent, MayBeOlder: !_hasSucceeded);
            Failure = Failure with { Error = outcome.Error };
            if (_failures++ > 0) return null;
            return Entry(outcome.Sent.AddSeconds(outcome.Seconds), "failure", $"{requests} fail: {outcome.Error}");
        }

        _hasSucceeded = true;
        if (Failure is null) return null;
        if (_successes++ == 0) _succeedingSince = outcome.Sent.AddSeconds(outcome.Seconds);
        if (_successes < SuccessesInARow) return null;
        var duration = $"{(Failure.MayBeOlder ? "at least " : "")}{(_succeedingSince - Failure.Since).TotalSeconds:0} s";
        var text = $"{requests} succeed again after {duration}; {_failures} failed";
        Failure = null;
        _failures = 0;
        return Entry(_succeedingSince, "success", text);
    }

    private static TimelineEntry Entry(DateTimeOffset time, string kind, string text) => new(time, kind, "", text, "a client");
}
