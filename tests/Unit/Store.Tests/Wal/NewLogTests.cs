using MiniKube.ControlPlane.Store.Wal;

namespace MiniKube.Store.Tests.Wal;

public sealed class NewLogTests
{
    private static readonly WalOptions Options = new() { SegmentBytes = 64 << 10, FirstSegmentBytes = 16 << 10 };

    [Fact]
    public async Task Only_the_first_segment_of_a_log_that_starts_small_is_small()
    {
        var disk = new MemoryWalDisk();
        var options = new WalOptions { SegmentBytes = 2 << 20, FirstSegmentBytes = 1 << 20, StartsSmall = true };
        using var log = WriteAheadLog.Create(disk, options, new WalOwner(7, 1), RecoveredState.Bootstrap([(1, new byte[200 << 10])]));
        await log.SettleAsync();

        Assert.Equal([1L << 20, 2L << 20], disk.List().Select(name => disk.Open(name).Length).Order());
    }

    /// <param name="memberBytes">With large entries, a part of the first write can survive.</param>
    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    public void A_member_that_crashes_while_it_creates_its_log_restarts_with_the_whole_initial_state(int memberBytes)
    {
        var first = RecoveredState.Bootstrap([(1, new byte[memberBytes]), (2, new byte[memberBytes])]);
        for (int seed = 0; seed < 20; seed++)
        {
            var disk = new MemoryWalDisk { SyncFails = true };
            void Create() => WriteAheadLog.Create(disk, Options, new WalOwner(7, 1), first).Dispose();
            Assert.Throws<IOException>(Create);
            disk.Crash(new Random(seed));
            disk.SyncFails = false;

            if (!WriteAheadLog.Exists(disk)) Create();

            (WriteAheadLog log, WalContents contents) = WriteAheadLog.Open(disk, Options);
            log.Dispose();
            Assert.Equal([1ul, 2ul], contents.Entries.Select(e => e.Index));
            Assert.Single(disk.List());
        }
    }
}
