namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Runs several writes on one thread, step by step: first all are decoded, then all get their defaults, and so on. The code for a
/// whole write is much larger than the processor's instruction cache, so this saves CPU time. A write that awaits a webhook or the
/// store leaves the batch. One that computes for a long time, or waits for a turn at <see cref="LongWork"/>, delays the others.</summary>
public sealed class WriteBatch
{
    private readonly Queue<TaskCompletionSource> _waiting = new();
    private volatile Thread? _runningOn;

    internal int Count => _waiting.Count;

    /// <summary>Yields to the other writes in the batch. Completes immediately if the caller has left the batch.</summary>
    public Task NextStepAsync() => _runningOn == Thread.CurrentThread && Count > 0 ? EnqueueAsync() : Task.CompletedTask;

    /// <summary>Queues a step, and returns a task that completes when the step can run. Not thread-safe.</summary>
    internal Task EnqueueAsync()
    {
        var turn = new TaskCompletionSource(); // its continuation runs inside Run
        _waiting.Enqueue(turn);
        return turn.Task;
    }

    internal void Run()
    {
        _runningOn = Thread.CurrentThread;
        while (_waiting.TryDequeue(out TaskCompletionSource? turn))
            turn.SetResult();
        _runningOn = null;
    }
}
