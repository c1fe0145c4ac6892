using System.Runtime.InteropServices;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting;

/// <summary>Releases memory when the process is idle. Start-up and large one-time work leave a heap that no collection would touch
/// for hours, because an idle process hardly allocates. Looks twice a minute, and collects only when there was activity and it is
/// over.</summary>
public static partial class MemoryTrim
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private const long Quiet = 32L << 20; // allocated in an interval
    private const long Worthwhile = 4L << 20; // allocated since the last time
    private const long LargestHeap = 64L << 20; // beyond that a blocking collection costs more than the memory is worth
    private const long Burst = 32L << 20; // the least growth for which a larger heap is collected

    /// <summary>Runs until cancelled.</summary>
    /// <param name="afterBursts">Also collects a large heap, if it has at least doubled since the last time.</param>
    public static async Task RunAsync(TimeProvider time, bool afterBursts, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        long trimmed = 0;
        long last = 0;
        long kept = 0;
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false))
            {
                var now = GC.GetTotalAllocatedBytes();
                var heap = GC.GetTotalMemory(forceFullCollection: false);
                kept = Math.Min(kept, heap);
                if (IsDue(now - last, now - trimmed, heap) || (afterBursts && IsBurstOver(now - last, kept, heap)))
                {
                    GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                    ReleaseNativeMemory();
                    (trimmed, kept) = (now, GC.GetTotalMemory(forceFullCollection: false));
                }

                last = now;
            }
        }
        catch (OperationCanceledException)
        {
            // The process ends.
        }
    }

    /// <summary>What the compiler and OpenSSL took and freed. C libraries other than glibc do it by themselves.</summary>
    private static void ReleaseNativeMemory()
    {
        try
        {
            if (Platform.UsesLinuxCalls) _ = Trim(0);
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            // Not glibc.
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint keep);

    /// <summary>Sizes in bytes: allocated lately, allocated since the last collection made here, and the heap as it is.</summary>
    internal static bool IsDue(long lately, long sinceTrimmed, long heap) =>
        lately < Quiet && sinceTrimmed >= Worthwhile && heap <= LargestHeap;

    internal static bool IsBurstOver(long lately, long kept, long heap) => lately < Quiet && heap - kept >= Math.Max(kept, Burst);
}
