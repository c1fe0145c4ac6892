namespace MiniKube.ControlPlane.Store.Threads;

/// <summary>
/// Runs each task on a new thread, for work that reads many values from the disk. The thread pool has one thread for each processor, and
/// all requests would wait while such work occupies them. A task that awaits continues on another new thread.
/// </summary>
internal sealed class OwnThreads : TaskScheduler
{
    public static OwnThreads Shared { get; } = new();

    public static Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(work, cancellationToken, TaskCreationOptions.DenyChildAttach, Shared);

    public static Task RunAsync(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, Shared);

    protected override void QueueTask(Task task) =>
        new Thread(() => TryExecuteTask(task)) { Name = "long work", IsBackground = true }.Start();

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task> GetScheduledTasks() => [];
}
