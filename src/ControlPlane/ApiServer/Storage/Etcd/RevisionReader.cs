using Grpc.Core;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>Reads the current revision of the store for all readers together: one request is pending at a time, and all readers
/// that arrived before it was sent share its result. So a hundred concurrent reads cause one or two requests.</summary>
/// <param name="seen">The newest revision that this server has received from the store.</param>
public sealed class RevisionReader(StoreClient client, Func<long> seen)
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<string> _wentBack = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource<long>? _waiting;
    private bool _asking;

    /// <returns>A revision that the store reached no earlier than this call.</returns>
    /// <exception cref="RpcException">The store does not answer, or went back.</exception>
    public Task<long> CurrentAsync(CancellationToken cancellationToken) => Next().WaitAsync(cancellationToken);

    /// <summary>The same with a timeout.</summary>
    /// <exception cref="TimeoutException">The answer did not come within <paramref name="patience"/>.</exception>
    public Task<long> CurrentAsync(TimeSpan patience, TimeProvider time, CancellationToken cancellationToken) =>
        Next().WaitAsync(patience, time, cancellationToken);

    /// <summary>Runs until cancelled, or until an answer proves that the store has lost changes that this server has seen.</summary>
    /// <exception cref="LoopException">The store went back. Everything that this process has cached may be wrong.</exception>
    public async Task GuardAsync(CancellationToken cancellationToken) =>
        throw new LoopException(await _wentBack.Task.WaitAsync(cancellationToken));

    private Task<long> Next()
    {
        lock (_gate)
        {
            _waiting ??= new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
            Task<long> answer = _waiting.Task;
            if (!_asking)
            {
                _asking = true;
                _ = AskAsync();
            }
            return answer;
        }
    }

    private async Task AskAsync()
    {
        await Task.Yield();
        while (Take() is { } batch)
        {
            try
            {
                batch.SetResult(await ReadAsync());
            }
            catch (Exception e)
            {
                batch.SetException(e);
                _ = batch.Task.Exception; // every asker may have gone
            }
        }
    }

    private async Task<long> ReadAsync()
    {
        long before = seen(); // must be read first: newer changes can overtake the answer
        long now = await client.CurrentRevisionAsync(CancellationToken.None);
        if (now < before)
            _wentBack.TrySetResult($"the store went back from revision {before} to {now}, probably because a backup was restored "
                + "without --bump-revision; the API server must be restarted");
        return _wentBack.Task.IsCompleted ? throw new RpcException(new Status(StatusCode.Aborted, await _wentBack.Task)) : now;
    }

    private TaskCompletionSource<long>? Take()
    {
        lock (_gate)
        {
            TaskCompletionSource<long>? batch = _waiting;
            _waiting = null;
            _asking = batch is not null;
            return batch;
        }
    }
}
