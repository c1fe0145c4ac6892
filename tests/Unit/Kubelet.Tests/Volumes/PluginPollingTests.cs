using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.CsiDriver;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;

namespace MiniKube.Kubelet.Tests.Volumes;

/// <summary>Pods can use up the machine's inotify instances and watches.</summary>
public sealed class PluginPollingTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-csi-").FullName;
    private readonly CsiDrivers _drivers = new();

    public void Dispose()
    {
        foreach (var driver in _drivers.List()) driver.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(InotifyLimit.Instances)]
    [InlineData(InotifyLimit.Watches)]
    public async Task Drivers_are_found_and_removed_after_a_start_without_inotify(InotifyLimit limit)
    {
        var paths = new KubeletPaths(_folder, Path.Combine(_folder, "logs"));
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(1)); // Calls never time out by this clock.
        var plugins = new PluginRegistrations(paths, _drivers, (_, _) => Task.CompletedTask, time, NullLogger.Instance);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));

        // RunAsync returns after it has found the folder empty, and continues when the clock advances.
        Task running = null!;
        Assert.Null(UsedUpInotify.Run(limit, () => running = plugins.RunAsync(stop.Token)));
        await using var driver = await RunningDriver.StartAsync(paths.PluginRegistry, _folder);
        await WaitForDriversAsync(1);
        foreach (var socket in Directory.GetFiles(paths.PluginRegistry)) File.Delete(socket);
        await WaitForDriversAsync(0);

        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        async Task WaitForDriversAsync(int count)
        {
            while (_drivers.List().Count != count && !running.IsCompleted)
            {
                time.Advance(TimeSpan.FromMilliseconds(100));
                await Task.Delay(5);
            }
            Assert.Equal(count, _drivers.List().Count);
        }
    }
}
