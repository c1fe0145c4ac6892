using System.Text.Json;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>Runs workers that take keys from a queue and reconcile them.</summary>
public static class ReconcileLoop
{
    /// <summary>No shared workers: each group of keys has only its own. An order without groups has one worker.</summary>
    public const int OnePerGroup = 0;

    /// <summary>
    /// Runs until cancelled. If a reconcile throws, the error is logged and the key is retried with growing delay. Success resets the
    /// delay. Keys that are still delayed at the end are dropped.
    /// </summary>
    /// <param name="workers">How many keys run at the same time. An order with groups of keys may give a group a further worker, unless
    /// this is 1.</param>
    public static async Task RunAsync<TKey>(WorkQueue<TKey> queue, int workers, Func<TKey, CancellationToken, Task> reconcile, ILogger log,
        CancellationToken cancellationToken)
        where TKey : notnull
    {
        queue.Workers = workers;
        using var gauges = queue.Metrics?.Publish();
        var running = new List<Task>();
        try
        {
            while (true)
            {
                var key = await queue.GetAsync(cancellationToken);
                running.RemoveAll(task => task.IsCompletedSuccessfully);
                running.Add(Task.Run(() => WorkAsync(queue, key, reconcile, log, cancellationToken), CancellationToken.None));
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await Task.WhenAll(running);
            queue.DropDelays();
        }
    }

    private static async Task WorkAsync<TKey>(WorkQueue<TKey> queue, TKey key, Func<TKey, CancellationToken, Task> reconcile, ILogger log,
        CancellationToken cancellationToken)
        where TKey : notnull
    {
        var causes = queue.TakeCauses(key);
        using var step = BeginStep(causes);
        try
        {
            await reconcile(key, cancellationToken);
            queue.Forget(key);
        }
        catch (Exception e)
        {
            if (e is OperationCanceledException && cancellationToken.IsCancellationRequested) return;
            Report(log, e, key);
            if (e is HttpRequestException) step?.Fail(e.Message); // the API server records its own refusals
            queue.Retry(key, causes);
        }
        finally
        {
            queue.Done(key);
        }
    }

    private static TraceStep? BeginStep(IReadOnlyList<TraceStep> causes)
    {
        const string Name = "work queue", Text = "Takes the next key from a work queue.";
        return causes.Count > 0 ? causes[0].Begin(Name, Text, StepKind.Frame, causes.Skip(1))
            : Tracer.Current?.Begin(Name, Text, StepKind.Frame);
    }

    private static void Report<TKey>(ILogger log, Exception error, TKey key)
        where TKey : notnull
    {
        // Conflicts, connection errors and malformed responses are expected. Anything else is a bug, so its stack trace is logged.
        if (error is StatusException { IsConflict: true }) ClientLog.ReconcileRaced(log, key.ToString() ?? "", error.Message);
        else if (error is StatusException or HttpRequestException or JsonException)
            ClientLog.ReconcileRefused(log, key.ToString() ?? "", LongText.Shorten(error.Message, 500));
        else ClientLog.ReconcileFailed(log, error, key.ToString() ?? "");
    }
}
