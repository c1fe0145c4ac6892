using System.Diagnostics;
using MiniKube.Machinery.Hosting.Tracing;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Cli.Mk.Traces;

/// <summary>Sends a change to a collector as one trace, in which each process is a service.</summary>
internal static class TraceUpload
{
    /// <returns>The ID of the trace, which is new.</returns>
    /// <exception cref="CommandException">The collector has not accepted it.</exception>
    public static string Send(Change change, Uri endpoint, TimeProvider time)
    {
        var spans = Replay(change.All, time);
        foreach (var process in spans.GroupBy(span => span.Process, span => span.Span))
        {
            using var output = new OtlpOutput(process.Key, endpoint);
            if (!output.Send(process))
                throw new CommandException(
                    $"{endpoint.Authority} has not accepted the trace; check its log, and that it serves OTLP over gRPC without TLS");
        }

        return spans[0].Span.TraceId.ToHexString();
    }

    /// <summary>The recorded spans have another trace ID behind each watch, so they are made again.</summary>
    private static List<(string Process, Activity Span)> Replay(IReadOnlyList<LinkedStep> steps, TimeProvider time)
    {
        List<Activity> spans = [];
        Dictionary<LinkedStep, TraceStep> copies = [];
        using var tracer = new Tracer(time) { Export = spans.Add, SamplingRate = Tracer.Million };
        foreach (var step in steps)
        {
            var (r, causes) = (step.Record, step.Causes.Where(copies.ContainsKey).Select(cause => copies[cause]).ToList());
            var kind = r.Kind == StepKind.Request ? r.Kind : StepKind.Action;
            copies[step] = causes.Count > 0 ? causes[0].Begin(r.Name, r.Text, kind, causes.Skip(1), r.Start)
                : tracer.Begin(r.Name, r.Text, kind, start: r.Start)!;
            copies[step].With(_ => r with { Duration = null }).EndAt(r.Duration is null ? time.GetUtcNow() : step.End);
        }

        return [.. steps.Select(step => step.Process).Zip(spans)];
    }
}
