using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace MiniKube.Machinery.Tracing;

/// <summary>Where the first step in a process comes from, and where it and its consequences go.</summary>
/// <param name="Caller">The span of another process, or the default.</param>
public readonly record struct StepOrigin(ActivityContext Caller, bool IsKept, bool IsExported);

/// <summary>The <see cref="ActivitySource"/> of one component. It listens only to itself, so several can share a process.</summary>
public sealed class Tracer : IDisposable
{
    /// <summary>The header of the W3C that names the span of the caller.</summary>
    public const string Header = "traceparent";

    /// <summary>The sampling rate at which everything is exported.</summary>
    public const int Million = 1_000_000;

    private static readonly AsyncLocal<Tracer?> Ambient = new();

    private readonly ActivitySource _source = new("MiniKube");
    private readonly ConcurrentDictionary<TraceStep, bool> _running = new();
    private readonly ActivityListener _listener;
    private readonly TimeProvider _time;
    private int _skipped;

    public Tracer(TimeProvider time)
    {
        _time = time;
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source == _source,
            Sample = (ref _) => ActivitySamplingResult.AllData,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    /// <summary>That of the component that the calling code belongs to; null without tracing. It passes to the tasks that a component
    /// starts, but not to the requests of a web server.</summary>
    public static Tracer? Current { get => Ambient.Value; set => Ambient.Value = value; }

    /// <summary>Takes the steps for <c>mk trace</c> without blocking, and returns false if it has no room. Null keeps none.</summary>
    public Func<StepRecord, bool>? Keep { get; init; }

    /// <summary>Takes the sampled spans without blocking. Null exports none.</summary>
    public Action<Activity>? Export { get; init; }

    /// <summary>How many of a million steps without a cause in this process are exported, with their consequences.</summary>
    public int SamplingRate { get; init; }

    public Random Random { get; init; } = Random.Shared;

    public DateTimeOffset Now => _time.GetUtcNow();

    /// <summary>Decides what happens to new work. It is exported if its caller's span is, and otherwise at the sampling rate.</summary>
    /// <param name="traceParent">The header of a caller that is trusted. A malformed one is ignored.</param>
    /// <param name="isChange">False for work that <c>mk trace</c> does not show, such as a read.</param>
    /// <returns>Null if it is neither kept nor exported.</returns>
    public StepOrigin? Sample(string? traceParent = null, bool isChange = true)
    {
        var isKept = isChange && Keep is not null;
        if (!isKept && Export is null) return null;
        _ = ActivityContext.TryParse(traceParent, null, isRemote: true, out var caller);
        var isExported = Export is not null
            && (caller.TraceFlags.HasFlag(ActivityTraceFlags.Recorded) || Random.Next(Million) < SamplingRate);
        return isKept || isExported ? new StepOrigin(caller, isKept, isExported) : null;
    }

    /// <summary>Begins a step that has no cause in this process. Returns null if it is not sampled.</summary>
    /// <param name="origin">Null to call <see cref="Sample"/>.</param>
    /// <param name="start">Null for now.</param>
    public TraceStep? Begin(string name, string text, StepKind kind, StepOrigin? origin = null, DateTimeOffset? start = null,
        [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) => (origin ?? Sample()) is { } from
        ? new TraceStep(this, from, [], new StepRecord(name, kind, text, TraceStep.Locate(file, line), start ?? Now))
        : null;

    /// <summary>Counts work that was not recorded, so that a trace can say that it may be incomplete.</summary>
    public void Skip() => Interlocked.Increment(ref _skipped);

    /// <summary>Keeps a gap if work was skipped, and each step that has been running for a while, once. A change that hangs in a step
    /// then shows it. Call this at intervals of <paramref name="olderThan"/>.</summary>
    public void ReportUnfinished(TimeSpan olderThan)
    {
        foreach (var (step, _) in _running)
        {
            if (Now - step.Record.Start >= olderThan && _running.TryRemove(step, out _)) Offer(step.Record);
        }

        if (Interlocked.Exchange(ref _skipped, 0) > 0) Offer(StepRecord.Gap(Now - olderThan, Now));
    }

    public void Dispose()
    {
        _listener.Dispose();
        _source.Dispose();
    }

    /// <summary>The span never stays <see cref="Activity.Current"/>: .NET would send its ID with every HTTP request, also to pods.
    /// </summary>
    internal Activity StartSpan(StepRecord record, ActivityContext[] causes, bool isExported)
    {
        var outer = Activity.Current;
        Activity.Current = null;
        var span = _source.StartActivity(record.Name, record.Kind == StepKind.Request ? ActivityKind.Server : ActivityKind.Internal,
            causes.FirstOrDefault(), null, causes.Skip(1).Select(cause => new ActivityLink(cause)), record.Start)
            ?? new Activity(record.Name).Start(); // the component has stopped
        span.ActivityTraceFlags = isExported ? ActivityTraceFlags.Recorded : ActivityTraceFlags.None;
        Restore(outer);
        return span;
    }

    internal void Opened(TraceStep step)
    {
        if (step.IsKept) _running[step] = true;
    }

    internal void Close(TraceStep step, Activity span)
    {
        var (record, outer) = (step.Record, Activity.Current);
        _running.TryRemove(step, out _);
        if (span.Recorded) record.Describe(span);
        span.SetEndTime((record.Start + record.Duration!.Value).UtcDateTime).Stop();
        Restore(outer);
        if (step.IsKept) Offer(record);
        if (span.Recorded) Export?.Invoke(span);
    }

    private static void Restore(Activity? outer) => Activity.Current = outer is { IsStopped: false } ? outer : null;

    private void Offer(StepRecord record)
    {
        if (Keep?.Invoke(record) == false) Skip();
    }
}
