using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Hosting.Tracing;

/// <summary>Runs components with a <see cref="Tracer.Current"/> of their own, if their flags ask for one.</summary>
public static class TracedComponents
{
    /// <summary>A step that takes longer is recorded before it ends.</summary>
    private static readonly TimeSpan LongStep = TimeSpan.FromSeconds(2);

    /// <summary>Adds a component that records its steps, and exports none.</summary>
    public static IServiceCollection AddComponent(this IServiceCollection services, TracingFlags tracing,
        Func<ILoggerFactory, CancellationToken, Task> run) => services.AddComponent(tracing, "", () => null, run);

    /// <param name="service">The name of the component in exported spans.</param>
    /// <param name="export">Called when the component starts. Returns null to export nothing.</param>
    public static IServiceCollection AddComponent(this IServiceCollection services, TracingFlags tracing, string service,
        Func<TraceExport?> export, Func<ILoggerFactory, CancellationToken, Task> run) => services.AddComponent((logs, stop) =>
        {
            var file = tracing.File.Length == 0 ? null : new TraceFile(tracing.File, logs.CreateLogger("tracing"));
            return export() is { } settings ? ExportAsync(file, service, settings, () => run(logs, stop))
                : file is null ? run(logs, stop)
                : RecordAsync(file, new Tracer(TimeProvider.System) { Keep = file.TryAdd }, () => run(logs, stop));
        });

    private static async Task ExportAsync(TraceFile? file, string service, TraceExport export, Func<Task> run)
    {
        using var output = new OtlpOutput(service, export.Endpoint);
        await RecordAsync(file, new Tracer(TimeProvider.System)
        {
            Keep = file is null ? null : file.TryAdd,
            Export = output.Add,
            SamplingRate = export.SamplingRatePerMillion,
        }, run).ConfigureAwait(false);
    }

    /// <summary>Owns the tracer. The file is written until the component has stopped.</summary>
    private static async Task RecordAsync(TraceFile? file, Tracer tracer, Func<Task> run)
    {
        using var owned = Tracer.Current = tracer;
        using var stopped = new CancellationTokenSource();
        var writing = file is null ? Task.CompletedTask : new LoopGroup()
            .Add("trace file", stop => file.RunAsync(TimeProvider.System, stop))
            .Add("unfinished steps", stop => ReportAsync(tracer, stop))
            .RunAsync(stopped.Token);
        try
        {
            await run().ConfigureAwait(false);
        }
        finally
        {
            await stopped.CancelAsync().ConfigureAwait(false);
            await writing.ConfigureAwait(false);
            file?.Flush();
        }
    }

    private static async Task ReportAsync(Tracer tracer, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(LongStep);
        while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false)) tracer.ReportUnfinished(LongStep);
    }
}
