using System.Text.Json;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>Runs workers that take keys from a queue and reconcile them.</summary>
public static class ReconcileLoop
{
    /// <summary>
    /// Runs until cancelled. If a reconcile throws, the error is logged and the key is retried with growing delay. Success resets the
    /// delay. Keys that are still delayed at the end are dropped.
    /// </summary>
    public static async Task RunAsync<TKey>(WorkQueue<TKey> queue, int workers, Func<TKey, CancellationToken, Task> reconcile, ILogger log,
        CancellationToken cancellationToken)
        where TKey : notnull
    {
        await Task.WhenAll(Enumerable.Range(0, workers)
            .Select(_ => Task.Run(() => WorkAsync(queue, reconcile, log, cancellationToken), CancellationToken.None)));
        queue.DropDelays();
    }

    private static async Task WorkAsync<TKey>(WorkQueue<TKey> queue, Func<TKey, CancellationToken, Task> reconcile, ILogger log,
        CancellationToken cancellationToken)
        where TKey : notnull
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            TKey key;
            try
            {
                key = await queue.GetAsync(cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }

            try
            {
                await reconcile(key, cancellationToken);
                queue.Forget(key);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                Report(log, e, key);
                queue.AddRateLimited(key);
            }
            finally
            {
                queue.Done(key);
            }
        }
    }

    private static void Report<TKey>(ILogger log, Exception error, TKey key)
        where TKey : notnull
    {
        // Conflicts, connection errors and malformed responses are expected. Anything else is a bug, so its stack trace is logged.
        if (error is StatusException { IsConflict: true }) ClientLog.ReconcileRaced(log, key.ToString() ?? "", error.Message);
        else if (error is StatusException or HttpRequestException or JsonException)
            ClientLog.ReconcileRefused(log, key.ToString() ?? "", error.Message);
        else ClientLog.ReconcileFailed(log, error, key.ToString() ?? "");
    }
}
