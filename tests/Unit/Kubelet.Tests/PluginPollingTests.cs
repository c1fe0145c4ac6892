using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.CsiDriver;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;

namespace MiniKube.Kubelet.Tests;

/// <summary>Pods can use up the machine's inotify instances.</summary>
public sealed class PluginPollingTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-csi-").FullName;
    private readonly CsiDrivers _drivers = new();

    public void Dispose()
    {
        foreach (var driver in _drivers.List()) driver.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_new_driver_is_found_without_inotify()
    {
        var paths = new KubeletPaths(_folder, Path.Combine(_folder, "logs"));
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(1)); // Calls never time out by this clock.
        var plugins = new PluginRegistrations(paths, _drivers, (_, _) => Task.CompletedTask, time, NullLogger.Instance);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));

        // RunAsync returns after it has found the folder empty, and continues when the clock advances.
        Task running = StartWithoutInotify(() => plugins.RunAsync(stop.Token));
        await using var driver = await RunningDriver.StartAsync(paths.PluginRegistry, _folder);
        time.Advance(TimeSpan.FromSeconds(1));
        while (_drivers.List().Count == 0 && !running.IsCompleted) await Task.Delay(5);

        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Single(_drivers.List());
    }

    /// <summary>The thread is joined, not awaited: a thread that it started for a continuation would inherit its filter.</summary>
    private Task StartWithoutInotify(Func<Task> start)
    {
        Task running = null!;
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(() =>
        {
            DenyInotifyToThisThread();
            using var watcher = new FileSystemWatcher(_folder);
            Assert.Throws<IOException>(() => watcher.EnableRaisingEvents = true);
            running = start();
        }));
        thread.Start();
        thread.Join();
        Assert.Null(failure);
        return running;
    }

    /// <summary>A seccomp filter makes <c>inotify_init1</c> fail with EMFILE. Using up the real instances would affect other processes.
    /// </summary>
    private static void DenyInotifyToThisThread()
    {
        const int SetNoNewPrivileges = 38, SetSeccomp = 22, FilterMode = 2;
        long inotifyInit = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 294 : 26;
        var filter = GC.AllocateArray<long>(4, pinned: true);
        filter[0] = 0x20; // Load the number of the system call.
        filter[1] = (inotifyInit << 32) | 0x0100_0015; // Skip one instruction if it is another call.
        filter[2] = 0x0005_0018_0000_0006; // Return EMFILE.
        filter[3] = 0x7FFF_0000_0000_0006; // Allow the call.
        Assert.Equal(0, Prctl(SetNoNewPrivileges, 1, null, 0, 0));
        Assert.Equal(0, Prctl(SetSeccomp, FilterMode, [filter.Length, Marshal.UnsafeAddrOfPinnedArrayElement(filter, 0)], 0, 0));
        GC.KeepAlive(filter);
    }

    [DllImport("libc", EntryPoint = "prctl")]
    private static extern int Prctl(int option, nint value, nint[]? program, nint fourth, nint fifth);
}
