using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Client.LeaderElection;

/// <summary>Runs work on at most one of several candidates, by means of a Lease. Clocks of different machines are never compared.
/// Create the clients of that work with <see cref="WriteRight"/>, so that they send nothing after another candidate may have acquired the
/// Lease.</summary>
/// <param name="client">Used for the Lease only, so that the requests of the work cannot exhaust its rate limit.</param>
public sealed class LeaderElector(KubeClient client, LeaderElectionOptions options, TimeProvider time, ILogger log)
{
    private readonly LeaseLock _lease = new(client.Resource<Lease>(), options, time);
    private readonly string _name = $"{options.Namespace}/{options.Name}";
    private volatile LeaderTerm _term = new($"{options.Namespace}/{options.Name}", options.RenewDeadline, time);
    private string? _reported;

    /// <summary>The holder last seen, or null.</summary>
    public string? Leader => _lease.Holder;

    public bool IsLeader => _term.Left > TimeSpan.Zero;

    /// <summary>The right to write in the current term, for <see cref="KubeClientOptions.WriteRight"/>. Each term has a new one.</summary>
    public IWriteRight WriteRight => _term;

    /// <summary>Waits for the Lease and then runs <paramref name="lead"/>. When the Lease is lost, it cancels <paramref name="lead"/>,
    /// waits until that has ended, and starts over, so <paramref name="lead"/> can run several times. Returns when cancelled, after
    /// releasing the Lease, or when <paramref name="lead"/> ends by itself. Exceptions of <paramref name="lead"/> are passed on.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> lead, CancellationToken cancellationToken)
    {
        options.Validate();
        try
        {
            while (true)
            {
                await AcquireAsync(cancellationToken);
                if (await LeadAsync(lead, cancellationToken)) return;
                ClientLog.LeaseLost(log, options.Identity, _name);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Cancelled.
        }
        finally
        {
            _term.End();
            await ReleaseAsync();
        }
    }

    private async Task AcquireAsync(CancellationToken cancellationToken)
    {
        ClientLog.WaitingForLease(log, options.Identity, _name);
        using var stopWatch = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var changes = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        var watching = Task.CompletedTask;
        try
        {
            var term = new LeaderTerm(_name, options.RenewDeadline, time);
            while (!await TryTakeAsync(term, options.RenewDeadline, cancellationToken))
            {
                ReportHolder();
                if (watching.IsCompleted) watching = WatchAsync(changes.Writer, stopWatch.Token);
                await WaitAsync(changes.Reader, watching, cancellationToken);
            }

            _term = term;
        }
        finally
        {
            await stopWatch.CancelAsync();
            await watching;
        }

        ClientLog.LeaseAcquired(log, options.Identity, _name);
    }

    // While the Lease is watched, only its release or expiry matters. Otherwise it is read again after the retry period.
    private async Task WaitAsync(ChannelReader<bool> changes, Task watching, CancellationToken cancellationToken)
    {
        using var wake = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            var retry = Task.Delay(options.RetryPeriod * (1 + (Random.Shared.NextDouble() * 0.2)), time, wake.Token);
            for (var taken = _lease.TakenFor; taken > TimeSpan.Zero && !watching.IsCompleted; taken = _lease.TakenFor)
            {
                if (_lease.IsHeldAlone) break;
                var change = changes.WaitToReadAsync(wake.Token).AsTask();
                await Task.WhenAny(change, Task.Delay(taken + TimeSpan.FromMilliseconds(10), time, wake.Token), watching);
                while (changes.TryRead(out _)) ReportHolder();
                cancellationToken.ThrowIfCancellationRequested();
                if (_lease.TakenFor == TimeSpan.Zero) return;
            }

            // The Lease is free but the last attempt failed, it is not being watched, or the next attempt must shorten it.
            await retry;
        }
        finally
        {
            await wake.CancelAsync();
        }
    }

    private async Task WatchAsync(ChannelWriter<bool> changes, CancellationToken cancellationToken)
    {
        try
        {
            var selection = new ListOptions { FieldSelector = $"metadata.name={options.Name}", TimeoutSeconds = 300 };
            await foreach (var change in client.Resource<Lease>().WatchAsync(options.Namespace, selection, cancellationToken))
            {
                if (change.Type == WatchEventType.Deleted) _lease.ObserveGone();
                else if (change.Type != WatchEventType.Bookmark) _lease.Observe(change.Object);
                changes.TryWrite(true);
            }
        }
        catch (Exception e)
            when (e is OperationCanceledException or StatusException or HttpRequestException or IOException or JsonException)
        {
            if (!cancellationToken.IsCancellationRequested) ClientLog.LeaseWatchEnded(log, _name, e.Message);
        }
    }

    /// <summary>True if the work ended by itself, false if the Lease was lost.</summary>
    private async Task<bool> LeadAsync(Func<CancellationToken, Task> lead, CancellationToken cancellationToken)
    {
        using var working = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var renewing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var work = Task.Run(() => lead(working.Token), CancellationToken.None);
        var renewal = RenewAsync(renewing.Token);
        var ended = await Task.WhenAny(work, renewal) == work;
        if (!ended && !cancellationToken.IsCancellationRequested) _term.End();
        await renewing.CancelAsync();
        await working.CancelAsync();
        await renewal;
        try
        {
            await work;
        }
        catch (OperationCanceledException) when (working.IsCancellationRequested)
        {
            // Stopped as requested.
        }

        cancellationToken.ThrowIfCancellationRequested();
        return ended;
    }

    /// <summary>Returns when the Lease could not be renewed within the deadline, or when cancelled.</summary>
    private async Task RenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            var hasRenewed = true;
            while (_term.Left > TimeSpan.Zero)
            {
                var (began, paused) = (time.GetTimestamp(), GC.GetTotalPauseDuration());

                // After a slow renewal, the next one may be due already.
                var sinceRenewal = _lease.Renewed!.Age(time);
                var pause = hasRenewed ? new TimeSpan(Math.Max(0, (options.RetryPeriod - sinceRenewal).Ticks)) : options.RetryPeriod;
                await Task.Delay(pause, time, cancellationToken);
                var woken = time.GetTimestamp();
                hasRenewed = _term.Left is { Ticks: > 0 } left && await TryTakeAsync(_term, left, cancellationToken);
                if (time.GetElapsedTime(began) > 2 * options.RetryPeriod)
                {
                    ClientLog.LeaseLate(log, _name, (time.GetElapsedTime(began, woken) - pause).TotalSeconds,
                        time.GetElapsedTime(woken).TotalSeconds, (GC.GetTotalPauseDuration() - paused).TotalSeconds);
                }

                if (!hasRenewed && !_lease.IsMine) return;
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Cancelled.
        }
    }

    private async Task<bool> TryTakeAsync(LeaderTerm term, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        try
        {
            if (!await _lease.TryTakeAsync(either.Token)) return false;
            term.Renew(_lease.Renewed!);
            return true;
        }
        catch (Exception e)
            when (e is StatusException or HttpRequestException or IOException or JsonException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ClientLog.LeaseFailed(log, _name, ConnectionErrors.Describe(e));
            return false;
        }
    }

    private async Task ReleaseAsync()
    {
        if (!options.ReleaseOnCancel || !_lease.IsMine) return;
        using var soon = new CancellationTokenSource(TimeSpan.FromSeconds(2), time);
        try
        {
            await _lease.ReleaseAsync(soon.Token);
            ClientLog.LeaseReleased(log, options.Identity, _name);
        }
        catch (Exception e)
            when (e is StatusException or HttpRequestException or IOException or JsonException or OperationCanceledException)
        {
            ClientLog.LeaseFailed(log, _name, ConnectionErrors.Describe(e));
        }
    }

    private void ReportHolder()
    {
        if (_lease.Holder is not { } holder || holder == _reported) return;
        _reported = holder;
        ClientLog.LeaseHolder(log, _name, holder);
    }
}
