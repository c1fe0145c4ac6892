using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>Runs all hooks at once, each until it succeeds, and reports each as a health check. Then repeats them. On a slow disk,
/// concurrent writes share a sync.</summary>
public sealed class PostStartHooks
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PostponedRetry = TimeSpan.FromSeconds(10);

    private readonly IReadOnlyList<IStartupTask> _hooks;
    private readonly bool[] _done;
    private readonly ConcurrentBag<IStartupTask> _postponed = [];
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TimeProvider _time;
    private readonly ILogger _log;

    public PostStartHooks(IReadOnlyList<IStartupTask> hooks, HealthChecks health, TimeProvider time, ILogger log)
    {
        _hooks = hooks;
        _time = time;
        _log = log;
        _done = new bool[hooks.Count];
        for (int i = 0; i < hooks.Count; i++)
        {
            int at = i;
            health.Add($"poststarthook/{hooks[i].Name}", HealthEndpoints.Readyz | HealthEndpoints.Healthz,
                () => Volatile.Read(ref _done[at]) ? null : "not finished");
        }
    }

    /// <summary>Completes when every hook has succeeded, or has been postponed because the store is full.</summary>
    public Task Done => _finished.Task;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(Enumerable.Range(0, _hooks.Count).Select(index => StartAsync(index, cancellationToken)));
        _finished.TrySetResult();
    }

    /// <summary>Runs until cancelled. Failures are only logged, and a hook that fails or is slow does not delay the others.</summary>
    public async Task RepeatAsync(CancellationToken cancellationToken)
    {
        await Done.WaitAsync(cancellationToken);

        // A write that has been sent cannot be cancelled, and must not delay the shutdown if the store does not answer.
        await Task.WhenAll(_hooks.Select(hook => RepeatAsync(hook, cancellationToken))).WaitAsync(cancellationToken);
    }

    private async Task StartAsync(int index, CancellationToken cancellationToken)
    {
        // Space is freed through the API, so the server has to become ready although the store is full.
        IStartupTask hook = _hooks[index];
        Exception? failure;
        while ((failure = await TryAsync(hook, cancellationToken)) is not null && !StoreErrors.IsOutOfSpace(failure))
            await Task.Delay(Retry, _time, cancellationToken);
        if (failure is null)
            ApiLog.HookDone(_log, hook.Name);
        else
            _postponed.Add(hook);
        Volatile.Write(ref _done[index], true);
    }

    /// <summary>A hook without an interval is repeated only if it was postponed, and only until it succeeds.</summary>
    private async Task RepeatAsync(IStartupTask hook, CancellationToken cancellationToken)
    {
        if (hook.Interval is null && !_postponed.Contains(hook))
            return;
        using var timer = new PeriodicTimer(hook.Interval ?? PostponedRetry, _time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (await TryAsync(hook, cancellationToken) is null && hook.Interval is null)
                return;
        }
    }

    /// <returns>The failure, if any.</returns>
    private async Task<Exception?> TryAsync(IStartupTask hook, CancellationToken cancellationToken)
    {
        try
        {
            await hook.RunAsync(cancellationToken);
            return null;
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            ApiLog.HookFailed(_log, hook.Name, e.Message);
            return e;
        }
    }
}
