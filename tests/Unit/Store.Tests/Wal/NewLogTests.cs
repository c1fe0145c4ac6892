using MiniKube.ControlPlane.Store.Wal;
using MiniKube.Machinery.Raft;

namespace MiniKube.Store.Tests.Wal;

public sealed class NewLogTests
{
    private static readonly WalOptions Options = new() { SegmentBytes = 64 << 10, FirstSegmentBytes = 16 << 10 };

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
