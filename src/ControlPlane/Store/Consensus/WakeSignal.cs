using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// Wakes one waiting thread; if it is running, the wake-up is remembered. Never spins, so an idle member costs nothing. It waits in the
/// kernel on the word itself (a futex): the runtime's monitors take a second lock on both sides, which sends a thread that was just woken
/// back to sleep until the waker has released it. A monitor is the portable fallback.
/// </summary>
internal sealed partial class WakeSignal
{
    private const int Idle = 0;
    private const int Raised = 1;
    private const int Sleeping = 2;
    private const int WaitPrivate = 128;
    private const int WakePrivate = 129;
    private readonly int[] _pinned = GC.AllocateArray<int>(1, pinned: true);
    private readonly object _monitor = new();

    /// <summary>The number of the system call; 0 if there is none.</summary>
    private static nint Number { get; } = !Platform.UsesLinuxCalls ? 0 : RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 202,
        Architecture.Arm64 => 98,
        _ => 0,
    };

    private ref int State => ref MemoryMarshal.GetArrayDataReference(_pinned);

    /// <summary>The thread will run at least once after this.</summary>
    public unsafe void Raise()
    {
        if (Interlocked.Exchange(ref State, Raised) != Sleeping) return;
        if (Number == 0) PulseMonitor();
        else SystemCall(Number, Unsafe.AsPointer(ref State), WakePrivate, 1, null, null, 0);
    }

    /// <summary>Waits for the next wake-up, or until the time is over.</summary>
    public unsafe void Wait(TimeSpan atMost)
    {
        long left = atMost.Ticks;
        if (left != 0 && Interlocked.CompareExchange(ref State, Sleeping, Idle) == Idle)
        {
            var time = new KernelTime(left / TimeSpan.TicksPerSecond, left % TimeSpan.TicksPerSecond * 100);
            if (Number == 0) WaitOnMonitor(atMost);
            else SystemCall(Number, Unsafe.AsPointer(ref State), WaitPrivate, Sleeping, left < 0 ? null : &time, null, 0);
        }

        Interlocked.Exchange(ref State, Idle);
    }

    private void PulseMonitor()
    {
        lock (_monitor) Monitor.Pulse(_monitor);
    }

    /// <summary>Rounds the time up, because a wait of less than a millisecond would return at once, and the caller would spin.</summary>
    private void WaitOnMonitor(TimeSpan atMost)
    {
        var milliseconds = atMost.Ticks < 0 ? Timeout.Infinite : (int)Math.Min(Math.Ceiling(atMost.TotalMilliseconds), int.MaxValue);
        lock (_monitor)
        {
            if (Volatile.Read(ref State) == Sleeping) Monitor.Wait(_monitor, milliseconds);
        }
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static unsafe partial nint SystemCall(
        nint number, void* word, nint operation, nint value, void* time, void* second, nint third);

    private readonly record struct KernelTime(long Seconds, long Nanoseconds);
}
