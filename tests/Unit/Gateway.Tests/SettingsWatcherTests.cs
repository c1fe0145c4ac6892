using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Gateway.Watching;

namespace MiniKube.Gateway.Tests;

public sealed class SettingsWatcherTests
{
    [Fact]
    public async Task Settings_that_cannot_be_read_delay_only_the_first_plan()
    {
        var settings = new SettingsWatcher(null!, null!, new HastyTime(), NullLogger.Instance);

        await settings.WaitForFirstReadAsync(default).WaitAsync(TimeSpan.FromMinutes(5));

        Assert.True(settings.WaitForFirstReadAsync(default).IsCompletedSuccessfully);
    }

    private sealed class HastyTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime / 100, period);
    }
}
