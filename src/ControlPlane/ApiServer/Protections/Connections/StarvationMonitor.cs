using MiniKube.ControlPlane.ApiServer.Objects.Protections;

namespace MiniKube.ControlPlane.ApiServer.Protections.Connections;

/// <summary>Adds threads to the pool while long work items hold up its queue, whatever they compute. The pool itself does not grow while
/// the processors are busy, so the responses of the store would time out behind the small but expensive requests of one user.</summary>
internal sealed class StarvationMonitor
{
    /// <summary>More than the seats of one user. The pool starts a thread only if there is work for it.</summary>
    private const int Threads = 160;

    private static readonly TimeSpan KeepThreads = TimeSpan.FromSeconds(10);

    /// <summary>A busy server often has a shorter queue. More threads would only slow down its collections, and the other processes.
    /// </summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>If items take less CPU time than this, more threads would not help.</summary>
    private static readonly TimeSpan LongItem = TimeSpan.FromMilliseconds(5);

    private long _pending;
    private long _completed;
    private TimeSpan _paused;
    private TimeSpan _computed;

    /// <summary>Runs on its own thread until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => Task.Factory.StartNew(() =>
    {
        while (!cancellationToken.WaitHandle.WaitOne(Interval))
        {
            if (!IsStarved(ThreadPool.PendingWorkItemCount, ThreadPool.CompletedWorkItemCount, GC.GetTotalPauseDuration(),
                    Environment.CpuUsage.TotalTime))
                continue;
            SpareThreads.Change(Threads);
            cancellationToken.WaitHandle.WaitOne(KeepThreads);
            SpareThreads.Change(-Threads);
        }
    }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Whether the pool is slow, and has completed fewer items than were queued at the previous call.</summary>
    /// <param name="paused">The time of all garbage collections so far. While one runs, no number of threads completes an item.</param>
    /// <param name="computed">The CPU time of the process so far. A process that others keep from running completes few items too,
    /// however short they are.</param>
    internal bool IsStarved(long pending, long completed, TimeSpan paused = default, TimeSpan computed = default)
    {
        double manyItems = Math.Max((computed - _computed) / LongItem, 1);
        bool isStarved = pending > 0 && completed - _completed < Math.Min(_pending, manyItems) && paused - _paused < Interval / 2;
        (_pending, _completed, _paused, _computed) = (pending, completed, paused, computed);
        return isStarved;
    }
}
