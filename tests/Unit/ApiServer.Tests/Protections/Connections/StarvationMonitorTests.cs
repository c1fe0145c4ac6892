using MiniKube.ControlPlane.ApiServer.Protections.Connections;

namespace MiniKube.ApiServer.Tests.Protections.Connections;

public sealed class StarvationMonitorTests
{
    [Theory]
    [InlineData(50, 2, 50, true)]
    [InlineData(1, 0, 1, true)]
    [InlineData(0, 0, 1000, false)] // a burst that has just begun
    [InlineData(50, 60, 50, false)] // the queue moves
    [InlineData(900_000, 100_000, 900_000, false)] // many short items
    public void Only_long_items_starve_the_pool(int pendingBefore, int completed, int pending, bool isStarved)
    {
        var monitor = new StarvationMonitor();
        Assert.False(monitor.IsStarved(pendingBefore, 1000));
        Assert.Equal(isStarved, monitor.IsStarved(pending, 1000 + completed, computed: TimeSpan.FromSeconds(1)));
    }

    [Theory]
    [InlineData(1000, 40, true)]
    [InlineData(50, 40, false)]
    [InlineData(50, 2, true)]
    [InlineData(0, 0, true)] // all threads are blocked
    public void Items_are_long_by_their_CPU_time_and_not_because_the_machine_is_busy(int milliseconds, int completed, bool isStarved)
    {
        var (monitor, before) = (new StarvationMonitor(), TimeSpan.FromSeconds(7));
        Assert.False(monitor.IsStarved(500, 1000, computed: before));
        Assert.Equal(isStarved, monitor.IsStarved(500, 1000 + completed, computed: before + TimeSpan.FromMilliseconds(milliseconds)));
    }

    [Fact]
    public void A_garbage_collection_is_not_starvation()
    {
        var monitor = new StarvationMonitor();
        Assert.False(monitor.IsStarved(50, 1000, TimeSpan.FromSeconds(7)));
        Assert.False(monitor.IsStarved(50, 1002, TimeSpan.FromSeconds(7.4), TimeSpan.FromSeconds(1)));
        Assert.True(monitor.IsStarved(50, 1004, TimeSpan.FromSeconds(7.41), TimeSpan.FromSeconds(2)));
    }
}
