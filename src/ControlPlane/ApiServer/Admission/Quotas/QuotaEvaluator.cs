using System.Collections.Concurrent;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Admission.Quotas;

/// <summary>Runs one <see cref="QuotaBatch"/> at a time for each namespace. The charges that arrive meanwhile form the next batch, so they
/// share one write of each quota. Thread-safe.</summary>
internal sealed class QuotaEvaluator(IObjectReader objects)
{
    /// <summary>How often charges that wait for room look at what other servers and the controller have done.</summary>
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Ledger> _ledgers = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, WrittenQuota> _written = new(StringComparer.Ordinal);

    /// <summary>Queues a charge for its <see cref="QuotaCharge.Decision"/>.</summary>
    /// <returns>To be disposed when the object has been written, or will not be.</returns>
    public IDisposable Begin(QuotaCharge charge)
    {
        lock (_gate)
        {
            if (!_ledgers.TryGetValue(charge.Namespace, out var ledger))
            {
                ledger = new Ledger(charge.Namespace);
                _ledgers[charge.Namespace] = ledger;
            }

            ledger.Waiting.Add(charge);
            ledger.Open.Add(charge);
            ledger.Changed.TrySetResult();
            if (!ledger.IsRunning)
            {
                // The loop serves many requests, so it must not inherit the trace of this one.
                ledger.IsRunning = true;
                ThreadPool.UnsafeQueueUserWorkItem(state => _ = RunAsync(state), ledger, preferLocal: false);
            }

            return new Reservation(this, ledger, charge);
        }
    }

    private async Task RunAsync(Ledger ledger)
    {
        var turn = new WritingTurn();
        while (true)
        {
            QuotaCharge[] waiting;
            QuotaBatch batch;
            Task changed;
            lock (_gate)
            {
                ledger.Waiting.RemoveAll(charge => charge.Decision.Task.IsCompleted);
                if (ledger.Waiting.Count == 0)
                {
                    ledger.IsRunning = false;
                    RemoveIfUnused(ledger);
                    return;
                }

                // A fresh read finds the objects of all writes that have ended.
                waiting = [.. ledger.Waiting];
                var isFresh = waiting.Any(charge => charge.NeedsFreshRead);
                batch = new QuotaBatch(objects, _written, isFresh ? [.. ledger.Open] : [.. ledger.Open, .. ledger.Ended], isFresh);
                ledger.Changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
                changed = ledger.Changed.Task;
            }

            var time = waiting[0].Time;
            var began = time.GetTimestamp();
            await RunAsync(batch, ledger.Namespace, waiting);
            await Task.Delay(turn.PauseAfter(batch, time.GetElapsedTime(began)), time, CancellationToken.None);

            var waitsForRoom = !batch.WasOutdated && waiting.Any(charge => !charge.Decision.Task.IsCompleted);
            if (waitsForRoom)
            {
                await Task.WhenAny(changed, Task.Delay(RecheckInterval, time, CancellationToken.None));
            }
        }
    }

    private static async Task RunAsync(QuotaBatch batch, string ns, QuotaCharge[] waiting)
    {
        try
        {
            await batch.RunAsync(ns, waiting);
        }
        catch (Exception e)
        {
            // Any exception: the requests report it, and the loop goes on with the next ones.
            foreach (var charge in waiting)
            {
                charge.Decision.TrySetException(e);
            }
        }
    }

    /// <summary>The charge goes on counting until the cache has caught up with its write.</summary>
    private async Task EndAsync(Ledger ledger, QuotaCharge charge)
    {
        charge.Decision.TrySetCanceled(CancellationToken.None);
        var decision = charge.Decision.Task;
        var wasAdmitted = decision.IsCompletedSuccessfully && await decision is null;
        lock (_gate)
        {
            ledger.Open.Remove(charge);
            ledger.Ended.Add(charge);
            ledger.Changed.TrySetResult();
        }

        try
        {
            if (wasAdmitted && !charge.IsDryRun)
            {
                Task caughtUp = objects.FreshSnapshotAsync(charge.Resource, CancellationToken.None).AsTask();
                await caughtUp.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            lock (_gate)
            {
                ledger.Ended.Remove(charge);
                RemoveIfUnused(ledger);
            }
        }
    }

    private void RemoveIfUnused(Ledger ledger)
    {
        if (!ledger.IsRunning && ledger.Open.Count + ledger.Ended.Count == 0)
        {
            _ledgers.Remove(ledger.Namespace);
        }
    }

    /// <summary>The charges of a namespace. Guarded by the evaluator's lock.</summary>
    private sealed class Ledger(string ns)
    {
        public string Namespace => ns;

        /// <summary>The undecided charges, in the order of their arrival.</summary>
        public List<QuotaCharge> Waiting { get; } = [];

        /// <summary>The charges whose writes have not ended, including the undecided ones.</summary>
        public HashSet<QuotaCharge> Open { get; } = [];

        /// <summary>The charges whose writes have ended, but may be missing from the cache.</summary>
        public HashSet<QuotaCharge> Ended { get; } = [];

        /// <summary>Completes when a charge begins or ends after the start of the current batch.</summary>
        public TaskCompletionSource Changed { get; set; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsRunning { get; set; }
    }

    /// <summary>A server that writes a quota without a break wins every conflict, so it regularly pauses for the length of one write.
    /// That lets the other servers and the controller write.</summary>
    private sealed class WritingTurn
    {
        private const int MinWrites = 3;

        private static readonly TimeSpan Length = TimeSpan.FromSeconds(5);

        private int _writes;
        private TimeSpan _elapsed;

        public TimeSpan PauseAfter(QuotaBatch batch, TimeSpan took)
        {
            if (!batch.HasWritten)
            {
                return TimeSpan.Zero;
            }

            _writes++;
            _elapsed += took;
            if (_writes < MinWrites || _elapsed < Length)
            {
                return TimeSpan.Zero;
            }

            _writes = 0;
            _elapsed = TimeSpan.Zero;
            return took;
        }
    }

    private sealed class Reservation(QuotaEvaluator evaluator, Ledger ledger, QuotaCharge charge) : IDisposable
    {
        public void Dispose() => _ = evaluator.EndAsync(ledger, charge);
    }
}
