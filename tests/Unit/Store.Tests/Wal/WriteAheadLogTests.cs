using MiniKube.ControlPlane.Store.Wal;

namespace MiniKube.Store.Tests.Wal;

public sealed class WriteAheadLogTests
{
    private static readonly WalOwner Owner = new(7, 11);
    private static readonly WalOptions Options = new() { SegmentBytes = 64 << 10, FirstSegmentBytes = 16 << 10 };
    private static readonly ConfState Three = new() { Voters = [1, 2, 3] };
    private readonly MemoryWalDisk _disk = new();

    [Fact]
    public void A_new_log_returns_its_initial_state()
    {
        var first = RecoveredState.Bootstrap([(1, default), (2, default)]);
        WriteAheadLog.Create(_disk, Options, Owner, first).Dispose();
        WalContents contents = Reopen(out _);
        Assert.Equal(Owner, contents.Owner);
        Assert.Equal(first.HardState, contents.HardState);
        Assert.Equal([1ul, 2ul], contents.Entries.Select(e => e.Index));
        Assert.All(contents.Entries, e => Assert.Equal(EntryType.ConfChange, e.Type));
    }

    [Fact]
    public void Unsynced_writes_of_a_killed_process_are_durable_after_the_next_start()
    {
        using (WriteAheadLog log = New())
        {
            log.Append([EntryAt(1, 1, 2000)]);
            log.Flush(sync: false);
        }

        Reopen(out WriteAheadLog again).Entries.Single();
        again.Dispose();
        _disk.Crash(new Random(1));
        Assert.Equal([1ul], Reopen(out _).Entries.Select(e => e.Index));
    }

    [Fact]
    public void Both_halves_of_a_large_segment_are_read()
    {
        WalOptions large = Options with { FirstSegmentBytes = 17 << 20 };
        using (var log = WriteAheadLog.Create(_disk, large, Owner, RecoveredState.Empty))
        {
            for (ulong i = 1; i <= 10; i++) log.Append([EntryAt(i, 1, 1 << 20)]);
            log.Flush(sync: true);
        }

        Assert.Equal(10, Reopen(out _).Entries.Count);
    }

    [Fact]
    public void Flushed_entries_are_read_across_segments()
    {
        using (WriteAheadLog log = New())
        {
            for (ulong i = 1; i <= 500; i++) Write(log, EntryAt(i, 1, 300));
            Assert.True(log.SegmentCount > 2);
        }

        WalContents contents = Reopen(out WriteAheadLog again);
        Assert.Equal(500, contents.Entries.Count);
        Assert.Equal(0, contents.TornBytes);
        Assert.All(contents.Entries, e => Assert.Equal(300, e.Data.Length));
        Write(again, EntryAt(501, 2, 10));
        again.Dispose();
        Assert.Equal(501ul, Reopen(out _).Entries[^1].Index);
    }

    [Fact]
    public void The_last_entry_of_an_index_replaces_all_later_ones()
    {
        using (WriteAheadLog log = New())
        {
            for (ulong i = 1; i <= 10; i++) Write(log, EntryAt(i, 1));
            Write(log, EntryAt(5, 2));
            Write(log, EntryAt(6, 2));
        }

        WalContents contents = Reopen(out _);
        Assert.Equal(6, contents.Entries.Count);
        Assert.Equal([1ul, 1, 1, 1, 2, 2], contents.Entries.Select(e => e.Term));
    }

    [Fact]
    public void Many_appends_share_one_sync()
    {
        using WriteAheadLog log = New();
        int before = _disk.Syncs;
        for (ulong i = 1; i <= 50; i++) log.Append([EntryAt(i, 1)]);
        log.Append(new HardState(1, 1, 20));
        log.Flush(sync: true);
        Assert.Equal(before + 1, _disk.Syncs);
        log.Flush(sync: true);
        Assert.Equal(before + 1, _disk.Syncs);
    }

    [Fact]
    public void A_local_snapshot_mark_keeps_later_entries()
    {
        using (WriteAheadLog log = New())
        {
            for (ulong i = 1; i <= 20; i++) Write(log, EntryAt(i, 1));
            log.Append(new SnapshotPoint(10, 1, Three));
            log.Flush(sync: true);
        }

        WalContents contents = Reopen(out _);
        RecoveredState state = contents.RecoverFrom(contents.Marks[^1]);
        Assert.Equal(Three, state.Snapshot.Configuration);
        Assert.Equal(11ul, state.Entries[0].Index);
        Assert.Equal(20ul, state.Entries[^1].Index);
    }

    [Fact]
    public void An_installed_snapshot_restarts_the_log()
    {
        using (WriteAheadLog log = New())
        {
            for (ulong i = 1; i <= 20; i++) Write(log, EntryAt(i, 1));
            log.Append(new SnapshotPoint(100, 3, Three));
            Write(log, EntryAt(101, 3));
        }

        WalContents contents = Reopen(out _);
        RecoveredState state = contents.RecoverFrom(contents.Marks[^1]);
        Assert.Equal([101ul], state.Entries.Select(e => e.Index));
        Assert.Throws<WalCorruptException>(() => contents.RecoverFrom(SnapshotPoint.Origin));
    }

    [Fact]
    public async Task The_log_can_be_read_without_released_segments()
    {
        using (WriteAheadLog log = New())
        {
            for (ulong i = 1; i <= 600; i++) Write(log, EntryAt(i, 1, 300));
            int before = log.SegmentCount;
            log.Append(new HardState(1, 2, 590));
            log.Append(new SnapshotPoint(500, 1, Three));
            log.Release(500);
            Assert.True(log.SegmentCount < before);
            await log.SettleAsync();
        }

        WalContents contents = Reopen(out _);
        RecoveredState state = contents.RecoverFrom(contents.Marks[^1]);
        Assert.Equal(501ul, state.Entries[0].Index);
        Assert.Equal(600ul, state.Entries[^1].Index);
        Assert.Equal(new HardState(1, 2, 590), state.HardState);
    }

    [Fact]
    public async Task Freeing_space_replaces_the_current_segment_by_a_smaller_one()
    {
        _disk.FreeBytes = 3 << 20;
        using (var log = WriteAheadLog.Create(_disk, Options with { SegmentBytes = 4 << 20 }, Owner, RecoveredState.Empty))
        {
            for (ulong i = 1; i <= 100; i++) Write(log, EntryAt(i, 1, 5000));
            await log.SettleAsync();
            log.Append(new HardState(1, 2, 100));
            log.Append(new SnapshotPoint(100, 1, Three));
            log.Release(100);
            Assert.Equal(3 << 20, _disk.List().Sum(name => _disk[name].Length));
            log.Release(100, all: true);
            Assert.Equal(1 << 20, _disk.List().Sum(name => _disk[name].Length));
            Write(log, EntryAt(101, 1));
        }

        WalContents contents = Reopen(out _);
        Assert.Equal([101ul], contents.RecoverFrom(contents.Marks[^1]).Entries.Select(e => e.Index));
    }

    [Fact]
    public void A_mark_before_the_first_segment_removes_nothing()
    {
        using (WriteAheadLog log = New())
        {
            ulong i = 1;
            for (int segments = log.SegmentCount; log.SegmentCount == segments; i++) Write(log, EntryAt(i, 1, 300));
            ulong rolledAt = i;
            for (; i < rolledAt + 20; i++) Write(log, EntryAt(i, 1, 300));
            log.Append(new SnapshotPoint(rolledAt - 10, 1, Three));
            for (; i < rolledAt + 40; i++) Write(log, EntryAt(i, 1, 300));
            log.Append(new SnapshotPoint(rolledAt + 10, 1, Three));
            log.Release(rolledAt + 10);
            Assert.Equal(1, log.SegmentCount);
        }

        WalContents contents = Reopen(out _);
        RecoveredState state = contents.RecoverFrom(contents.Marks[^1]);
        Assert.Equal(contents.Marks[^1].Index + 1, state.Entries[0].Index);
    }

    [Fact]
    public void A_full_disk_is_reported_before_anything_is_written()
    {
        using WriteAheadLog log = New();
        _disk.FreeBytes = 0;
        ulong i = 1;
        WalNoSpaceException? refused = null;
        while (refused is null && i < 1000)
        {
            Entry[] entry = [EntryAt(i, 1, 500)];
            try
            {
                log.Reserve(entry);
            }
            catch (WalNoSpaceException e)
            {
                refused = e;
                break;
            }

            log.Append(entry);
            log.Flush(sync: true);
            i++;
        }

        Assert.NotNull(refused);
        Assert.NotNull(log.SpaceShortage);
        _disk.FreeBytes = long.MaxValue;
        log.Reserve([EntryAt(i, 1, 500)]);
        Write(log, EntryAt(i, 1, 500));
        Assert.Null(log.SpaceShortage);
        Assert.Equal(i, Reopen(out _).Entries[^1].Index);
    }

    [Fact]
    public void A_failed_sync_ends_the_log()
    {
        using WriteAheadLog log = New();
        log.Append([EntryAt(1, 1)]);
        _disk.SyncFails = true;
        Assert.Throws<IOException>(() => log.Flush(sync: true));
        _disk.SyncFails = false;
        log.Append([EntryAt(2, 1)]);
        Assert.Throws<IOException>(() => log.Flush(sync: true));
    }

    [Fact]
    public void An_entry_larger_than_a_segment_gets_its_own_segment()
    {
        using (WriteAheadLog log = New())
        {
            Write(log, EntryAt(1, 1, 200 << 10));
            Write(log, EntryAt(2, 1));
        }

        Assert.Equal([200 << 10, 8], Reopen(out _).Entries.Select(e => e.Data.Length));
    }

    [Fact]
    public void Payloads_are_read_on_demand()
    {
        WriteMany(400);
        WalContents contents = Reopen(out _);
        int reads = _disk.Reads;
        Assert.All(contents.Entries, e => Assert.Equal(300, e.Data.Length));
        Assert.Equal(reads, _disk.Reads);
        using var inUse = contents.Entries[0].Data.Pin();
        for (ulong i = 1; i <= 100; i++) Assert.Equal(EntryAt(i, 1, 300).Data.ToArray(), contents.Entries[(int)i - 1].Data.ToArray());
        Assert.Equal(reads + 1, _disk.Reads);
    }

    [Fact]
    public void Appended_payloads_are_read_on_demand()
    {
        using WriteAheadLog log = New();
        var onDisk = new List<ReadOnlyMemory<byte>>();
        for (ulong i = 1; i <= 400; i++)
        {
            var two = new ReadOnlyMemory<byte>[2];
            log.Append([EntryAt((2 * i) - 1, 1, 300), EntryAt(2 * i, 1, (int)(i % 7))], two);
            if (i % 5 == 0) log.Append(new HardState(1, 2, i));
            log.Flush(sync: true);
            onDisk.AddRange(two);
            if (i % 90 == 0) Check(2 * (int)i - 1);
        }

        Assert.True(log.SegmentCount > 2);
        for (int i = 0; i < onDisk.Count; i++) Check(i);
        Assert.True(onDisk[13].IsEmpty);

        void Check(int place) => Assert.Equal(EntryAt((ulong)place + 1, 1, onDisk[place].Length).Data.ToArray(), onDisk[place].ToArray());
    }

    [Fact]
    public void Damaged_payloads_are_not_returned()
    {
        using WriteAheadLog log = New();
        var onDisk = new ReadOnlyMemory<byte>[1];
        log.Append([EntryAt(1, 1, 300)], onDisk);
        log.Flush(sync: true);
        string segment = _disk.List().Single(n => n.StartsWith('0'));
        using (IWalFile file = _disk.Open(segment))
        {
            var bytes = new byte[file.Length];
            file.Read(0, bytes);
            bytes[bytes.AsSpan().LastIndexOfAnyExcept((byte)0)] ^= 1;
            file.Write(0, bytes);
        }

        Assert.Throws<WalCorruptException>(() => onDisk[0].ToArray());
    }

    [Fact]
    public void Releasing_a_segment_does_not_read_its_payloads_into_memory()
    {
        WriteMany(400);
        WalContents contents = Reopen(out WriteAheadLog again);
        int reads = _disk.Reads, last = (int)again.Release(390)!;
        again.Dispose();
        Assert.Equal(reads, _disk.Reads);
        Assert.Throws<WalReleasedException>(() => contents.Entries[last - 1].Data.ToArray());
        Assert.All(contents.Entries.Skip(last), e => Assert.Equal(EntryAt(e.Index, 1, 300).Data.ToArray(), e.Data.ToArray()));
    }

    [Fact]
    public void A_payload_damaged_after_opening_is_refused()
    {
        WriteMany(10);
        WalContents contents = Reopen(out _);
        byte[] bytes = _disk[_disk.List().First(n => n.EndsWith(".wal", StringComparison.Ordinal))];
        bytes[bytes.AsSpan().IndexOf(EntryAt(5, 1, 300).Data.Span) + 7] ^= 1;
        Assert.Throws<WalCorruptException>(() => contents.Entries[4].Data.ToArray());
    }

    private void WriteMany(ulong entries)
    {
        using WriteAheadLog log = New();
        for (ulong i = 1; i <= entries; i++) Write(log, EntryAt(i, 1, 300));
    }

    private WriteAheadLog New() => WriteAheadLog.Create(_disk, Options, Owner, RecoveredState.Empty);

    private WalContents Reopen(out WriteAheadLog log)
    {
        (log, WalContents contents) = WriteAheadLog.Open(_disk, Options);
        return contents;
    }

    private static void Write(WriteAheadLog log, Entry entry)
    {
        log.Reserve([entry]);
        log.Append([entry]);
        log.Flush(sync: true);
    }

    private static Entry EntryAt(ulong index, ulong term, int size = 8)
    {
        var data = new byte[size];
        new Random((int)index).NextBytes(data);
        return new Entry(term, index, EntryType.Normal, data);
    }
}
