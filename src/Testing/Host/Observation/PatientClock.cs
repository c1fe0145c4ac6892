using System.Diagnostics;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Measures the time in which programs could have run. It goes slower while threads are waiting for a processor, because a
/// client that is silent then may only be waiting for its turn.</summary>
internal sealed class PatientClock
{
    /// <summary>How much slower the clock goes on a busy machine.</summary>
    private const int Slowdown = 5;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(15);
    private static readonly TimeSpan MaxIdleYield = TimeSpan.FromMilliseconds(0.5);

    public TimeSpan Now { get; private set; }

    /// <summary>Blocks the thread for a moment.</summary>
    public void Advance()
    {
        var start = Stopwatch.GetTimestamp();
        Thread.Sleep(Tick);
        var slept = Stopwatch.GetElapsedTime(start);

        // This returns at once unless another thread is ready to run.
        Thread.Yield();
        var passed = Stopwatch.GetElapsedTime(start);
        var isBusy = passed - slept > MaxIdleYield || slept > 2.5 * Tick || ThreadPool.PendingWorkItemCount > 0;

        // A long pause, such as a garbage collection or a suspended machine, has stopped the clients too.
        Now += isBusy ? TimeSpan.FromTicks(Math.Min((passed / Slowdown).Ticks, Tick.Ticks)) : passed;
    }
}
