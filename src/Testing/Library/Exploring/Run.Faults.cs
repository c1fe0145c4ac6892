using System.Diagnostics;
using System.Globalization;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing.Exploring;

/// <summary>What a run does about its fault.</summary>
internal sealed partial class Run
{
    /// <summary>A fault is released after this many hold periods, even if the operator is still trying.</summary>
    private const int MaxHoldPeriods = 8;

    /// <summary>A run is taken to be in an endless loop after this many times its usual number of writes, and <see cref="SpareWrites"/>.
    /// </summary>
    private const int LoopFactor = 10, SpareWrites = 500;

    /// <summary>A fault is released after the usual number of writes of a whole run, and these.</summary>
    private const int SpareWritesWhileHeld = 20;

    /// <summary>A restarted operator has this part of the patience to act. A fault lasts at most this part of the scenario's timeout.
    /// </summary>
    private const double ShareOfPatience = 0.2, ShareOfWaitTimeout = 0.25;

    private static readonly TimeSpan MaxAdmissionWait = TimeSpan.FromSeconds(0.5);

    private readonly TaskCompletionSource _nextStep = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private InjectedFault? _fault;
    private Task _handling = Task.CompletedTask;
    private long _handledAt;

    private async Task<InjectedFault?> InjectAsync(CancellationToken cancellationToken) =>
        _trial?.Fault is { } fault ? await _cluster.InjectAsync(_user, fault, _trial.ToJson(_user), cancellationToken) : null;

    /// <summary>Runs beside the scenario, which may be waiting for what the fault holds back. An error here ends the run.</summary>
    private async Task HandleFaultAsync(CancellationTokenSource end)
    {
        if (_fault is null || _trial is null or { Handling: Handling.None }) return;
        try
        {
            await _fault.WaitUntilFiredAsync(timeout: Timeout.InfiniteTimeSpan, cancellationToken: end.Token);
            await HandleAsync(_trial, _fault, end.Token);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The run has ended first.
        }
        catch
        {
            await end.CancelAsync();
            throw;
        }
    }

    private async Task HandleAsync(Trial trial, InjectedFault fault, CancellationToken cancellationToken)
    {
        var restarts = trial.Handling is Handling.Restart or Handling.RestartAtRest;

        // The operator is cut off already. If its webhook can still admit the step, the step takes place without the operator.
        if (trial.Handling == Handling.RestartAtRest)
            await _observer.RestAsync(TimeSpan.FromMilliseconds(1), MaxAdmissionWait, watcher: null, maxWrites: 1, cancellationToken);
        if (restarts) await StopCutOffAsync();
        if (trial.Handling != Handling.Restart) await HoldAsync(cancellationToken);
        if (trial.Spans is not null && _nextStep.TrySetResult()) await HoldAsync(cancellationToken);
        var watches = trial.Handling == Handling.ReleaseAndRelist ? await WatchesAsync(trial.Resource, cancellationToken) : 0;
        await fault.ReleaseAsync(cancellationToken);
        if (restarts) await RestartAsync(cancellationToken);
        if (trial.Handling == Handling.ReleaseAndRelist) await NextWatchAsync(trial.Resource, watches, Options.Patience, cancellationToken);
        _handledAt = await _observer.SequenceAsync(cancellationToken);
    }

    /// <summary>Whether the fault lasts through this pause. If so, returns when the cluster is at rest.</summary>
    private async Task<bool> SpansPauseAsync(CancellationToken cancellationToken)
    {
        if (_trial?.Spans != _pauses.Count) return false;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task unfired = _observer.RestAsync(Options.Patience + _experiment.HoldPeriod, Options.Patience, null, null, stop.Token);
        await Task.WhenAny(_nextStep.Task, unfired);
        await Task.WhenAll(stop.CancelAsync(), unfired).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _nextStep.Task.IsCompleted && !_handling.IsCompleted;
    }

    /// <summary>An operator may end by itself when it is cut off, so its exits do not count.</summary>
    private async Task StopCutOffAsync()
    {
        await _supervisor.StopAsync();
        _supervisor.Exits.Clear();
    }

    /// <summary>If the operator does not become ready, the next wait for rest reports that.</summary>
    private async Task RestartAsync(CancellationToken cancellationToken)
    {
        _supervisor.Start();
        await ReadyAsync(MaxExitsAtStart, cancellationToken);
    }

    /// <summary>Restarts the operator as if it had come up at an API server that lags.</summary>
    private async Task<Failure?> RewindAsync(CancellationToken cancellationToken)
    {
        if (_trial is not { Handling: Handling.Rewind, Point: var point, Resource: var resource }) return null;
        await ReachAsync(_experiment.Expected, isEnd: false, cancellationToken);
        await HoldAsync(cancellationToken);
        var writes = await _observer.WritesAsync(0, cancellationToken);
        if (point.In(writes.Where(w => w.Sequence > _start)) is not { } write) return null;
        var revision = writes.FindLast(w => w.Sequence < write.Sequence && w.Revision < write.Revision)?.Revision ?? write.Revision - 1;

        // The operator is cut off, so that it cannot tidy up as it stops.
        var outage = await _cluster.InjectAsync(_user, Fault.Unavailable(), cancellationToken);
        await StopCutOffAsync();
        await outage.ReleaseAsync(cancellationToken);
        var rewind = Fault.RewindWatches(revision?.ToString(CultureInfo.InvariantCulture)).On(resource);
        _fault = await _cluster.InjectAsync(_user, rewind, cancellationToken);
        await RestartAsync(cancellationToken);
        await HoldAsync(cancellationToken);
        await _fault.ReleaseAsync(cancellationToken);
        return null;
    }

    /// <summary>Returns when everything has happened that can happen while the fault lasts. With a stale cache even a correct operator may
    /// write in a loop, so this also returns after a while without rest.</summary>
    private async Task HoldAsync(CancellationToken cancellationToken)
    {
        // The waits of the scenario do not slow down on a busy machine, and the fault must not make them time out.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (_cluster.Options.WaitTimeout.OrInfinite() > TimeSpan.Zero) limit.CancelAfter(_cluster.Options.WaitTimeout * ShareOfWaitTimeout);
        try
        {
            await _observer.RestAsync(_experiment.HoldPeriod, _experiment.HoldPeriod * MaxHoldPeriods, watcher: null,
                _experiment.UsualWrites + SpareWritesWhileHeld, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The fault has lasted long enough.
        }
    }

    /// <summary>Whether the operator has had its chance to do harm. The state can be as expected before that: after a lost response, it
    /// may make a duplicate when it tries again.</summary>
    /// <param name="waited">For how long the cluster has been at rest since the scenario ended.</param>
    private async Task<bool> HasReactedAsync(TimeSpan waited, CancellationToken cancellationToken)
    {
        if (_trial is null) return true;
        if (waited < _experiment.HoldPeriod) return false;
        if (_trial.Handling is Handling.Restart or Handling.RestartAtRest or Handling.Rewind)
            return waited >= Options.Patience * ShareOfPatience;
        if (_trial.Handling != Handling.None) return true;
        var attempts = (await _observer.WritesAsync(_start, cancellationToken)).FindAll(_trial.Point.ByNumber().IsAttempt);

        // A later point of the same kind looks like a retry, so this is as patient as for a restart.
        var hit = _trial.Point.In(attempts);
        return attempts.Exists(IsRefusedByFault)
            || (hit is not null && hit != attempts[^1] && waited >= Options.Patience * ShareOfPatience);
    }

    /// <summary>Whether the fault has refused a request that changed nothing when it was sent again.</summary>
    private bool HasMissed(List<Write> writes) => _trial is { Handling: Handling.None, Point: var point }
        && writes.Where(point.IsAttempt).SkipWhile(write => !IsRefusedByFault(write)).FirstOrDefault(write => write.Reason is null)
            is { Changed: false };

    private bool IsRefusedByFault(Write write) => (_trial?.Fault?.Kind, write.Reason) is ("unavailable", "ServiceUnavailable")
        or ("conflict", "Conflict");

    /// <summary>Waits until the operator has opened another watch, or the time is up.</summary>
    private async Task NextWatchAsync(string? resource, long watches, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var begun = Stopwatch.StartNew();
        while (_watches != false && begun.Elapsed < timeout && await WatchesAsync(resource, cancellationToken) == watches)
            await Task.Delay(PollInterval, cancellationToken);
    }

    private async Task<long> WatchesAsync(string? resource, CancellationToken cancellationToken) =>
        (await _observer.ReadsAsync(_user, cancellationToken)).Where(r => r.Resource == resource).Sum(r => r.Watches);

    private async Task<bool> HasFiredAsync(CancellationToken cancellationToken) =>
        _fault is not null && (await _fault.GetStatusAsync(cancellationToken)).Fired > 0;
}
