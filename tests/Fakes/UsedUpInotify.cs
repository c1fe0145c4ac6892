using System.Runtime.InteropServices;

namespace MiniKube.Fakes;

public enum InotifyLimit
{
    Instances,
    Watches,
}

/// <summary>Makes inotify fail on one thread, with a seccomp filter. Reaching the real limits would affect other processes.</summary>
public static class UsedUpInotify
{
    /// <summary>The thread is joined, not awaited: a thread that it started for a continuation would inherit its filter.</summary>
    /// <returns>What the action threw.</returns>
    public static Exception? Run(InotifyLimit limit, Action action)
    {
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(() =>
        {
            DenyToThisThread(limit);

            // The watchers of a process share one instance, and another test may have created it.
            if (limit == InotifyLimit.Instances) DenyToThisThread(InotifyLimit.Watches);
            action();
        }));
        thread.Start();
        thread.Join();
        return failure;
    }

    /// <summary><c>inotify_init1</c> fails with EMFILE, or <c>inotify_add_watch</c> with ENOSPC.</summary>
    private static void DenyToThisThread(InotifyLimit limit)
    {
        const int SetNoNewPrivileges = 38, SetSeccomp = 22, FilterMode = 2;
        var isX64 = RuntimeInformation.ProcessArchitecture == Architecture.X64;
        var (call, error) = limit == InotifyLimit.Instances ? (isX64 ? 294L : 26L, 24L) : (isX64 ? 254L : 27L, 28L);
        var filter = GC.AllocateArray<long>(4, pinned: true);
        filter[0] = 0x20; // Load the number of the system call.
        filter[1] = (call << 32) | 0x0100_0015; // Skip one instruction if it is another call.
        filter[2] = (error << 32) | 0x0005_0000_0000_0006; // Return the error.
        filter[3] = 0x7FFF_0000_0000_0006; // Allow the call.
        Assert.Equal(0, Prctl(SetNoNewPrivileges, 1, null, 0, 0));
        Assert.Equal(0, Prctl(SetSeccomp, FilterMode, [filter.Length, Marshal.UnsafeAddrOfPinnedArrayElement(filter, 0)], 0, 0));
        GC.KeepAlive(filter);
    }

    [DllImport("libc", EntryPoint = "prctl")]
    private static extern int Prctl(int option, nint value, nint[]? program, nint fourth, nint fifth);
}
