using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Node.Kubelet.Probes;

/// <summary>Runs one probe of one container until it is cancelled, or until a verdict ends the container.</summary>
public sealed class ProbeLoop(
    ProbeTarget target, ProbeKind kind, Probe probe, DateTimeOffset startedAt, IProber prober, ProbeResults results,
    ProbeMetrics metrics, IEventRecorder events, TimeProvider time, Action changed)
{
    /// <summary>For a probe that cannot be run.</summary>
    private const int MaxAttempts = 3;

    private readonly ProbeCounter _counter = new(probe);
    private readonly TraceStep? _cause = TraceStep.Current;
    private ProbeVerdict? _traced;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // The container may have started before this kubelet did.
        if (kind == ProbeKind.Startup && results.Get(target.ContainerId, kind) == ProbeVerdict.Success) return;
        var first = TimeArithmetic.WaitOfSeconds(probe.InitialDelaySeconds ?? 0);
        // The start is in the future if the clock was set back.
        if (time.GetUtcNow() - startedAt is { Ticks: > 0 } age) first -= age;
        // Unlike Kubernetes, the first probe does not wait for a tick of the period.
        if (first > TimeSpan.Zero) await Task.Delay(first, time, cancellationToken);
        await WaitForStartAsync(cancellationToken);
        using var ticker = new PeriodicTimer(TimeArithmetic.WaitOfSeconds(ProbeCounter.Period(probe)), time);
        while (await ProbeOnceAsync(cancellationToken)) await ticker.WaitForNextTickAsync(cancellationToken);
    }

    // Liveness and readiness are asked only once the startup probe has succeeded.
    private async Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        if (kind == ProbeKind.Startup || target.Container.StartupProbe is null) return;
        await results.WaitForStartupAsync(target.ContainerId, cancellationToken);
    }

    /// <returns>False when there is nothing more to ask.</returns>
    private async Task<bool> ProbeOnceAsync(CancellationToken cancellationToken)
    {
        using var step = _cause?.Begin($"{kind.ToString().ToLowerInvariant()} probe", $"Probes the container {target.Container.Name}.",
            StepKind.Relay).OfContainer(target.Container.Name);
        var began = time.GetTimestamp();
        var outcome = await AskAsync(cancellationToken);
        for (var attempts = 1; attempts < MaxAttempts && outcome.Verdict == ProbeVerdict.Unknown; attempts++)
            outcome = await AskAsync(cancellationToken);
        metrics.Record(target, kind, outcome.Verdict, time.GetElapsedTime(began));
        if (step is not null) Trace(step, outcome);
        Tell(outcome);
        if (_counter.Add(outcome.Verdict) is not { } verdict) return true;
        using var decided = step?.Begin("verdict", "Tells the pod's worker the verdict of the probe.", StepKind.Frame);
        if (kind == ProbeKind.Startup && verdict == ProbeVerdict.Failure) decided?.Fail("The startup probe has failed too often.");
        if (results.Set(target.ContainerId, kind, verdict)) changed();
        return kind switch
        {
            ProbeKind.Startup => false,
            ProbeKind.Liveness => verdict != ProbeVerdict.Failure,
            _ => true,
        };
    }

    private async Task<ProbeOutcome> AskAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await prober.ProbeAsync(target, probe, TimeArithmetic.WaitOfSeconds(ProbeCounter.Timeout(probe)), cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            return ProbeOutcome.Unknown(e.Message);
        }
    }

    /// <summary>Records an outcome that differs from the last one. The step ends before the Event could become its problem, because the
    /// output of a container can contain a Secret.</summary>
    private void Trace(TraceStep step, ProbeOutcome outcome)
    {
        var isSuccess = outcome.Verdict == ProbeVerdict.Success;
        step.Say($"Probes the container {target.Container.Name}, which {(isSuccess ? "passes" : "fails")}.");
        if (outcome.Verdict != _traced)
        {
            step.Keep();
            var problem = $"{kind} probe failed: {(probe.Exec is null ? outcome.Output : "see the Events for its output")}";
            if (!isSuccess && kind == ProbeKind.Startup) step.Note(problem); // expected, up to its threshold
            else if (!isSuccess) step.Fail(problem);
        }

        _traced = outcome.Verdict;
        step.Dispose();
    }

    private void Tell(ProbeOutcome outcome)
    {
        switch (outcome.Verdict)
        {
            case ProbeVerdict.Failure:
                events.Event(target.Subject, "Warning", "Unhealthy", $"{kind} probe failed: {outcome.Output}");
                break;
            case ProbeVerdict.Unknown:
                var state = outcome.HasResponse ? "failure" : "unknown";
                events.Event(target.Subject, "Warning", "Unhealthy",
                    $"{kind} probe errored and resulted in {state} state: {outcome.Output}");
                break;
            case ProbeVerdict.Success when outcome.Warning is { } warning:
                events.Event(target.Subject, "Warning", "ProbeWarning", $"{kind} probe warning: {warning}");
                break;
        }
    }
}
