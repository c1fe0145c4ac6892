using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Client.Tests;

public sealed class QueueCauseTests
{
    [Fact]
    public async Task A_reconcile_and_its_retry_follow_from_all_events_that_added_the_key()
    {
        using var tracer = new Tracer(TimeProvider.System) { Keep = _ => true };
        using var stop = new CancellationTokenSource();
        var queue = new WorkQueue<string>(TimeProvider.System);
        TraceStep[] events = [Add(tracer, queue), Add(tracer, queue)];
        List<TraceStep?> attempts = [];

        await ReconcileLoop.RunAsync(queue, 1, (_, _) =>
        {
            attempts.Add(TraceStep.Current);
            TraceStep.Current?.Propagate();
            return attempts.Count == 1 ? throw new HttpRequestException("connection refused") : stop.CancelAsync();
        }, NullLogger.Instance, stop.Token);

        Assert.All(attempts, attempt => Assert.Equal(events.Select(e => e.Record.Id), attempt?.Record.Causes));
        Assert.Equal(["connection refused", null], attempts.Select(attempt => attempt!.Record.Problem));
        Assert.Empty(queue.TakeCauses("web"));
    }

    [Fact]
    public void A_key_that_waits_keeps_its_first_and_its_latest_causes()
    {
        using var tracer = new Tracer(TimeProvider.System) { Keep = _ => true };
        var queue = new WorkQueue<string>(TimeProvider.System);
        TraceStep[] events = [.. Enumerable.Range(0, 1000).Select(_ => Add(tracer, queue))];

        Assert.Equal([.. events[..16], .. events[^16..]], queue.TakeCauses("web"));
    }

    private static TraceStep Add(Tracer tracer, WorkQueue<string> queue)
    {
        using var step = tracer.Begin("watch", "", StepKind.Relay)!;
        queue.Add("web");
        return step;
    }
}
