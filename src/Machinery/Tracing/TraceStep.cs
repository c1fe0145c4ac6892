using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace MiniKube.Machinery.Tracing;

/// <summary>One step of a change on its way through the cluster. It is the current step from its beginning until it is disposed, and can
/// cause further steps after that. Without tracing there are no steps, so <c>TraceStep.Current?.Begin(…)</c> does not build its text.
/// Thread-safe.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "The outer step has its own owner, and the tracer stops the span.")]
public sealed class TraceStep : IDisposable
{
    private const int MaxText = 1024;
    private const int MaxDetails = 64;
    private static readonly AsyncLocal<TraceStep?> Ambient = new();

    private readonly Lock _gate = new();
    private readonly Tracer _tracer;
    private readonly StepOrigin _origin;
    private IReadOnlyList<TraceStep> _causes;
    private TraceStep? _outer = Ambient.Value;
    private Activity? _span;
    private volatile StepRecord _record;

    internal TraceStep(Tracer tracer, StepOrigin origin, IReadOnlyList<TraceStep> causes, StepRecord record)
    {
        (_tracer, _origin, _causes, _record) = (tracer, origin, causes, record with { Text = Shorten(record.Text) });
        Ambient.Value = this;
        if (record.Kind is not (StepKind.Relay or StepKind.Frame)) Open();
    }

    /// <summary>The step that the calling code is a part of.</summary>
    public static TraceStep? Current => Ambient.Value is { _record.Duration: null } step ? step : null;

    /// <summary>The step during which the calling task was started, even if it has ended since.</summary>
    public static TraceStep? Inherited => Ambient.Value;

    public StepRecord Record => _record;

    internal bool IsKept => _origin.IsKept;

    /// <summary>Returns the header <c>traceparent</c> for a call to another process. A relay is recorded from then on.</summary>
    public string Propagate() => Open().Id!;

    /// <summary>Begins a step that this one has caused, about the same subject.</summary>
    /// <param name="others">Further causes.</param>
    /// <param name="start">Null for now.</param>
    public TraceStep Begin(string name, string text, StepKind kind = StepKind.Action, IEnumerable<TraceStep>? others = null,
        DateTimeOffset? start = null, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        new(_tracer, _origin, [this, .. others ?? []],
            new StepRecord(name, kind, text, Locate(file, line), start ?? _tracer.Now) { Subject = _record.Subject });

    /// <summary>Changes the record, unless the step has ended.</summary>
    public TraceStep With(Func<StepRecord, StepRecord> change)
    {
        lock (_gate)
        {
            if (_record.Duration is null) _record = change(_record);
            return this;
        }
    }

    public TraceStep About(string? kind, string? ns, string? name) =>
        With(r => r with { Subject = Shorten(StepRecord.SubjectOf(kind, ns, name)) });

    public TraceStep OfContainer(string name) => With(r => r with { Container = name });

    /// <summary>Replaces the sentence, once more is known. The caller becomes the source.</summary>
    public TraceStep Say(string text, [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) =>
        With(r => r with { Text = Shorten(text), Source = Locate(file, line) });

    /// <summary>For a step that is begun on behalf of another type.</summary>
    public TraceStep In(Type source) => With(r => r with { Source = StepRecord.SourceOf(source) });

    /// <summary>Adds lines of detail. Those beyond the first 64 are not enumerated.</summary>
    public TraceStep Note(params IEnumerable<string> details) =>
        With(r => r with { Details = [.. r.Details.Concat(details.Select(Shorten)).Take(MaxDetails)] });

    /// <summary>Records why the step did not succeed. The first problem stays, because later ones follow from it.</summary>
    public void Fail(string problem) => With(r => r with { Problem = r.Problem ?? Shorten(problem) }).Open();

    /// <summary>Turns a relay into an action, because it had an effect.</summary>
    public void Keep() => With(r => r with { Kind = StepKind.Action }).Open();

    public void Dispose() => EndAt(_tracer.Now);

    /// <summary>Ends a step that is recorded afterwards.</summary>
    public void EndAt(DateTimeOffset end)
    {
        lock (_gate)
        {
            if (Ambient.Value == this) Ambient.Value = _outer;
            if (_record.Duration is not null) return;
            (_record, _outer) = (_record with { Duration = end > _record.Start ? end - _record.Start : TimeSpan.Zero }, null);
            if (_span is not null) _tracer.Close(this, _span);
        }
    }

    internal static string Locate(string file, int line) => $"{file[(file.LastIndexOf("/src/", StringComparison.Ordinal) + 1)..]}:{line}";

    private static string Shorten(string text) => text.Length <= MaxText ? text : text[..MaxText] + "…";

    /// <summary>Creates the span, after those of the causes. A cause is always older, so the locks are taken in one order.</summary>
    private Activity Open()
    {
        lock (_gate)
        {
            if (_span is not null) return _span;
            ActivityContext[] causes = _causes.Count > 0 ? [.. _causes.Select(cause => cause.Open().Context)]
                : _origin.Caller == default ? [] : [_origin.Caller];
            _span = _tracer.StartSpan(_record, causes, _origin.IsExported);
            _record = _record with { Id = _span.SpanId.ToHexString(), Causes = [.. causes.Select(cause => cause.SpanId.ToHexString())] };
            _causes = [];
            if (_record.Duration is null) _tracer.Opened(this);
            else _tracer.Close(this, _span);
            return _span;
        }
    }
}
