using System.Diagnostics;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Waits until, for a quiet period, no write changes anything, no refused write is being retried, and no request is in flight.
/// </summary>
internal sealed class RestWait
{
    private const int MaxSeconds = 24 * 60 * 60;
    private const int MaxWritersShown = 5;

    /// <summary>A client that backs off doubles its pause, and adds some jitter.</summary>
    private const double BackoffFactor = 2.5;

    /// <summary>A backoff extends the quiet period to at most this multiple, so that the wait ends even if a write is always refused.
    /// </summary>
    private const int MaxExtension = 8;

    private readonly RequestJournal _journal;
    private readonly RestRequest _request;
    private readonly List<IgnoreRule> _ignored;
    private readonly PatientClock _clock = new();
    private readonly Dictionary<(string User, string Resource), TimeSpan> _refusals = [];
    private readonly Dictionary<RepeatedWrite, int> _writers = [];
    private readonly Dictionary<RepeatedWrite, int> _repeats = [];
    private readonly TimeSpan _quiet;
    private TimeSpan _end;
    private TimeSpan _busy;
    private long _seen;
    private long _lastChange;
    private long _watches;
    private int _writes;

    /// <exception cref="StatusException">400.</exception>
    public RestWait(RequestJournal journal, RestRequest request)
    {
        if (request.QuietSeconds is not (> 0 and <= MaxSeconds) || request.TimeoutSeconds is not (> 0 and <= MaxSeconds))
            throw ApiErrors.BadRequest("the quiet period and the timeout must be more than zero, and at most a day");
        if (request.TimeoutSeconds <= request.QuietSeconds) throw ApiErrors.BadRequest("the timeout must be longer than the quiet period");
        if (request.MaxWrites < 1) throw ApiErrors.BadRequest("maxWrites must be at least 1");
        (_journal, _request, _seen) = (journal, request, journal.Sequence);
        _ignored = [.. request.Ignore.Select(IgnoreRule.Parse).Where(rule => rule.Path is null)];
        _end = _quiet = TimeSpan.FromSeconds(request.QuietSeconds);
        _lastChange = journal.Writes().FindLast(write => write.Changed && Counts(write))?.Sequence ?? 0;
    }

    /// <summary>Runs on a thread of its own, because the clock observes how the operating system schedules it.</summary>
    public Task<RestResult> RunAsync(CancellationToken cancellationToken) =>
        Task.Factory.StartNew(() => Run(cancellationToken), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private RestResult Run(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var tick = Stopwatch.GetTimestamp();
            _clock.Advance();
            var (isInFlight, isStarting) = (_journal.InFlight > 0, IsStarting());
            foreach (var write in _journal.Writes(_seen)) Take(write);
            if (isStarting) Extend(_quiet);
            if (isInFlight) _busy += Stopwatch.GetElapsedTime(tick);

            // A request in flight delays the end but does not restart the period, or a client that polls would prevent rest.
            if (_clock.Now >= _end && !isInFlight)
                return new(true, _lastChange) { Repeats = Counted(_repeats), BusySeconds = _busy.TotalSeconds };
            if (_clock.Now.TotalSeconds >= _request.TimeoutSeconds || _writes >= _request.MaxWrites)
                return Explain(isStarting);
        }
    }

    /// <summary>Whether the watcher has no watch yet, or has just opened one.</summary>
    private bool IsStarting()
    {
        if (_request.Watcher is null) return false;
        var (reads, before) = (_journal.Reads(_request.Watcher), _watches);
        _watches = reads.Sum(r => r.Watches);
        return _watches != before || reads.TrueForAll(r => r.OpenWatches == 0);
    }

    private void Take(JournalEntry write)
    {
        _seen = write.Sequence;
        if (write.Periodic && !IsIgnored(write)) Count(_repeats, write);
        if (!Counts(write) || !(write.Changed || IsRetried(write))) return;
        if (write.Changed) _lastChange = write.Sequence;
        Extend(write.Changed ? _quiet : Backoff(write));
        Count(_writers, write);
        _writes++;
    }

    private static void Count(Dictionary<RepeatedWrite, int> writers, JournalEntry write)
    {
        var resource = write.Subresource.Length == 0 ? write.Resource : $"{write.Resource}/{write.Subresource}";
        var name = write.GeneratedName ? "with generated names" : $"{write.Namespace}/{write.Name}".TrimStart('/');
        var refusal = write.Changed ? "" : $", refused with {write.Code} {write.Reason}";
        var writer = new RepeatedWrite(write.User, write.Verb, $"{resource} {name}{refusal}");
        if (writers.Count < RequestJournal.MaxWrites || writers.ContainsKey(writer))
            writers[writer] = writers.GetValueOrDefault(writer) + 1;
    }

    /// <summary>How long to wait for the next attempt, judging by the pause before this one.</summary>
    private TimeSpan Backoff(JournalEntry refused)
    {
        var key = (refused.User, refused.Resource);
        var pause = _clock.Now - _refusals.GetValueOrDefault(key, _clock.Now);
        _refusals[key] = _clock.Now;
        return TimeSpan.FromTicks(Math.Clamp((pause * BackoffFactor).Ticks, _quiet.Ticks, _quiet.Ticks * MaxExtension));
    }

    private void Extend(TimeSpan period) => _end = _clock.Now + period > _end ? _clock.Now + period : _end;

    private bool Counts(JournalEntry write) => !write.Heartbeat && !IsIgnored(write);

    private bool IsIgnored(JournalEntry write) => _ignored.Exists(rule => rule.Selects(write.Resource, write.Name));

    /// <summary>Clients take "not found" and "already exists" as answers, and try again after other errors.</summary>
    private static bool IsRetried(JournalEntry write) => write is { Code: 0 or (>= 400 and not 404), Reason: not "AlreadyExists" };

    /// <returns>Null if there are none.</returns>
    private static List<RepeatedWrite>? Counted(Dictionary<RepeatedWrite, int> writers) =>
        writers.Count == 0 ? null : [.. writers.Select(writer => writer.Key with { Times = writer.Value })];

    private RestResult Explain(bool isStarting)
    {
        var writes = Counted(_writers)?.OrderByDescending(write => write.Times).Take(MaxWritersShown).ToList();
        if (writes is not null)
            return new(false, _lastChange, RepeatedWrite.Describe(writes)) { Writes = writes };

        var lacksWatch = isStarting || _clock.Now < _end;
        return new(false, _lastChange, lacksWatch ? $"{_request.Watcher} has no watch that stays open" : "a request is still in flight");
    }
}
