using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Host.Logging;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>Runs a <see cref="Reconciliation"/> whenever objects have changed, a certificate is due, or a refused write is to be repeated.
/// It does nothing until it is started, and ends with the API server.</summary>
internal sealed class CertificateController(StorageParts storage, KubeClient admin, RequestJournal journal, ILogger log,
    CancellationToken stopping)
{
    /// <summary>Callers do not wait longer, even if other clients keep changing Secrets.</summary>
    private const int MaxPasses = 10;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(250), MaxPause = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time = TimeProvider.System;
    private Task? _loop;
    private Task _settling = Task.CompletedTask;
    private volatile bool _issues;
    private volatile Progress _progress = new("", false, [], DateTimeOffset.MinValue, FirstRetry);

    /// <summary>What the last pass has seen, when the next is due without a change, and the pause after another failure.</summary>
    private sealed record Progress(string Version, bool Issues, IReadOnlyList<ResourceDescriptor> Kinds, DateTimeOffset Due,
        TimeSpan Retry);

    /// <param name="issues">False if only injection is needed.</param>
    public void Start(bool issues)
    {
        if (issues) _issues = true;

        // The loop outlives the request that starts it.
        using var detached = ExecutionContext.SuppressFlow();
        lock (_gate) _loop ??= Task.Run(RunAsync, stopping);
    }

    /// <summary>Returns when everything that was written before the call has been handled, or has failed.</summary>
    public Task SettleAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_loop is not null)
                _settling = _settling.ContinueWith(_ => ReconcileAsync(), TaskScheduler.Default).Unwrap();
            return _settling.WaitAsync(cancellationToken);
        }
    }

    private async Task RunAsync()
    {
        IReadOnlyList<ResourceDescriptor> watched = [];
        var changes = new ChangeSignal(storage.Caches, watched, _time);
        while (!stopping.IsCancellationRequested)
        {
            await SettleAsync(stopping);
            var progress = _progress;
            if (!watched.SequenceEqual(progress.Kinds)) changes = new ChangeSignal(storage.Caches, watched = progress.Kinds, _time);
            var pause = TimeSpan.FromTicks(Math.Clamp((progress.Due - _time.GetUtcNow()).Ticks, FirstRetry.Ticks, MaxPause.Ticks));
            var waiting = changes.WaitAsync(pause, stopping);
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (waiting.IsFaulted) await Task.Delay(FirstRetry, _time, stopping);
        }
    }

    /// <summary>Counts as a request in flight, so that the cluster is not at rest while a key is generated.</summary>
    private async Task ReconcileAsync()
    {
        journal.CountInFlight(1);
        try
        {
            for (var pass = 0; pass < MaxPasses; pass++)
                if (!await PassAsync()) return;
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            // Any exception: the controller must go on when the object that has caused it is corrected.
            RetryLater(e);
        }
        finally
        {
            journal.CountInFlight(-1);
        }
    }

    /// <returns>False if there was nothing to do.</returns>
    private async Task<bool> PassAsync()
    {
        var (view, now, issues) = (await ClusterView.ReadAsync(storage, stopping), _time.GetUtcNow(), _issues);
        if (view.Version == _progress.Version && issues == _progress.Issues && now < _progress.Due) return false;
        _progress = _progress with { Version = view.Version, Issues = issues, Kinds = view.Resources };
        var pass = new Reconciliation(view, admin, now, stopping);
        if (issues) await pass.IssueAsync();
        await pass.InjectAsync();
        if (pass.Refusal is { } refusal) RetryLater(refusal);
        else _progress = _progress with { Due = pass.NextRenewal, Retry = FirstRetry };
        return true;
    }

    private void RetryLater(Exception error)
    {
        HostLog.CertificatesFailed(log, error.Message);
        var pause = _progress.Retry;
        _progress = _progress with { Due = _time.GetUtcNow() + pause, Retry = pause * 2 < MaxPause ? pause * 2 : MaxPause };
    }
}
