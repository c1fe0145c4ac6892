using System.Collections.Concurrent;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>Parses large texts on one thread for each processor. The JSON parser leaves up to twenty times the size of a text in the array
/// pool of its thread. Under load the thread pool has hundreds of threads, which would keep gigabytes.</summary>
internal sealed class ParserThreads : TaskScheduler
{
    public const int LargeBytes = 128 * 1024;

    private static readonly BlockingCollection<Task> Waiting = new(boundedCapacity: 1024);
    private static readonly ParserThreads Instance = new();

    private ParserThreads()
    {
        for (int i = 0; i < Environment.ProcessorCount; i++)
            new Thread(Work) { IsBackground = true, Name = "JSON parser" }.UnsafeStart();
    }

    /// <param name="parse">Must not wait for other work.</param>
    public static Task<T> RunAsync<T>(Func<T> parse) =>
        Task.Factory.StartNew(parse, CancellationToken.None, TaskCreationOptions.RunContinuationsAsynchronously, Instance);

    protected override void QueueTask(Task task) => Waiting.Add(task, CancellationToken.None);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => Current == this && TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks() => Waiting;

    private void Work()
    {
        foreach (Task task in Waiting.GetConsumingEnumerable(CancellationToken.None))
            TryExecuteTask(task);
    }
}
