using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.Store.Tests.Consensus;

public sealed class CatchUpEntriesTests
{
    [Theory]
    [InlineData(0, 5_000)]
    [InlineData(128, 5_000)]
    [InlineData(256, 70_536)]
    [InlineData(8192, 255_000)]
    public void ALargeStateKeepsMoreEntries(int mebibytes, int entries)
    {
        var options = new ConsensusOptions { DataFolder = "", ClusterId = 1, Self = null! };

        Assert.Equal((ulong)entries, options.CatchUpEntriesFor((long)mebibytes << 20));
    }
}
