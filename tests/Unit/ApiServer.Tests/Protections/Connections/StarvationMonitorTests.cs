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
        Assert.Equal(isStarved, monitor.IsStarved(pending, 1000 + completed));
    }

    [Fact]
    public void A_garbage_collection_is_not_starvation()
    {
        var monitor = new StarvationMonitor();
        Assert.False(monitor.IsStarved(50, 1000, TimeSpan.FromSeconds(7)));
        Assert.False(monitor.IsStarved(50, 1002, TimeSpan.FromSeconds(7.4)));
        Assert.True(monitor.IsStarved(50, 1004, TimeSpan.FromSeconds(7.41)));
    }
}
