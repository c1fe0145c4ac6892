namespace MiniKube.Machinery.Client.Rest;

/// <summary>Readers can share a task scheduler that runs one of them at a time. If a server sends faster than its data is decoded, no read
/// has to wait, and that reader would keep the scheduler forever.</summary>
internal static class SchedulerTurn
{
    /// <summary>Lets the other tasks of the current scheduler run. Does nothing on the thread pool.</summary>
    public static async ValueTask YieldAsync()
    {
        if (TaskScheduler.Current != TaskScheduler.Default) await Task.Yield();
    }
}
