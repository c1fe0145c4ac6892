using MiniKube.ControlPlane.Store.Wal;

namespace MiniKube.Store.Tests.Wal;

public sealed class FailedSyncTests
{
    private static readonly WalOptions Options = new() { SegmentBytes = 256 << 10, FirstSegmentBytes = 256 << 10 };

    [Fact]
    public void Entries_that_a_restart_finds_only_in_the_page_cache_become_durable()
    {
        var disk = new MemoryWalDisk();
        using (var log = WriteAheadLog.Create(disk, Options, new WalOwner(1, 1), RecoveredState.Empty))
        {
            Write(log, 1, sync: true);
            Write(log, 2, sync: false);
            disk.SyncFails = true;
            Assert.Throws<IOException>(() => Write(log, 3, sync: true));
        }

        disk.SyncFails = false;
        using (WriteAheadLog log = WriteAheadLog.Open(disk, Options).Log) Write(log, 4, sync: true);
        disk.Crash(new Random(1));

        (WriteAheadLog again, WalContents contents) = WriteAheadLog.Open(disk, Options);
        again.Dispose();
        Assert.Equal([1ul, 2ul, 3ul, 4ul], contents.Entries.Select(e => e.Index));
    }

    private static void Write(WriteAheadLog log, byte index, bool sync)
    {
        log.Append([new Entry(1, index, EntryType.Normal, Enumerable.Repeat(index, 4000).ToArray())]);
        log.Flush(sync);
    }
}
