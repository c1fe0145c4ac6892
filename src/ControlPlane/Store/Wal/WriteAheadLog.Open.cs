using System.Runtime.ExceptionServices;

namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>Creating and opening a log.</summary>
public sealed partial class WriteAheadLog
{
    /// <summary>A segment above this size is read by two threads, because the whole member waits for it.</summary>
    private const int LargeSegment = 16 << 20;

    private WriteAheadLog(IWalDisk disk, WalOptions options, WalOwner owner)
    {
        _disk = disk;
        _options = options;
        _owner = owner;
        _file = null!;
    }

    /// <summary>Whether the folder holds a log.</summary>
    public static bool Exists(IWalDisk disk) => WalSegment.Among(disk.List()).Count > 0;

    /// <summary>Creates a log atomically. The initial state must fit into one segment, and is durable when this returns.</summary>
    public static WriteAheadLog Create(IWalDisk disk, WalOptions options, WalOwner owner, RecoveredState initial)
    {
        var log = new WriteAheadLog(disk, options, owner) { _nextIndex = initial.Snapshot.Index + 1, _mark = initial.Snapshot };
        log.PrepareSpare(options.FirstSegmentBytes, throttled: false);
        if (log.SpaceShortage is { } shortage) throw shortage;
        log._hardState = initial.HardState;
        log.StartSegment(new WalSegment(1), WalSegment.UnfinishedFirst);
        foreach (Entry entry in initial.Entries) log.Append([entry]);
        log.Flush(sync: true);
        disk.Rename(WalSegment.UnfinishedFirst, log._current.Name);
        return log;
    }

    /// <summary>Opens an existing log. The payloads of its entries are read from the disk when they are accessed.</summary>
    /// <exception cref="WalCorruptException">It is damaged in a part that had been durable.</exception>
    public static (WriteAheadLog Log, WalContents Contents) Open(IWalDisk disk, WalOptions options)
    {
        List<WalSegment> segments = WalSegment.Among(disk.List());
        if (segments.Count == 0) throw new WalCorruptException("there is no log");
        var replay = new WalReplay(disk);
        byte[] buffer = [];
        var read = new List<SegmentInUse>();
        while (segments.Count > read.Count)
        {
            WalSegment next = segments[read.Count];
            if (ReadSegment(disk, next, replay, read.Count == segments.Count - 1, ref buffer))
                read.Add(new SegmentInUse(next, replay.SegmentFirstIndex));
            else DeleteUnstarted(disk, segments);
        }

        WalContents contents = replay.Contents();
        var log = new WriteAheadLog(disk, options, contents.Owner);
        log.Continue(read, replay, contents);
        return (log, contents);
    }

    /// <summary>Returns the owner of the log by reading its first segment only.</summary>
    /// <exception cref="WalCorruptException">The first segment has no header.</exception>
    public static WalOwner ReadOwner(IWalDisk disk)
    {
        WalSegment first = WalSegment.Among(disk.List())[0];
        using IWalFile file = disk.Open(first.Name);
        var bytes = new byte[Math.Min(file.Length, Frame.SizeOf(SegmentHeader.PayloadSize))];
        file.Read(0, bytes);
        if (!Frame.IsValid(bytes, 0, out Frame header) || header.Type != FrameType.SegmentHeader)
            throw new WalCorruptException($"{first.Name}: no segment header");
        return SegmentHeader.Decode(first.Name, bytes.AsSpan(Frame.HeaderSize, header.Length)).Owner;
    }

    /// <param name="buffer">Reused for the next segment, because touching new memory costs more than reading.</param>
    private static bool ReadSegment(IWalDisk disk, WalSegment segment, WalReplay replay, bool isLast, ref byte[] buffer)
    {
        using IWalFile file = disk.Open(segment.Name);
        if (buffer.Length < file.Length) buffer = GC.AllocateUninitializedArray<byte>(checked((int)file.Length));
        Span<byte> bytes = buffer.AsSpan(0, (int)file.Length);
        if (bytes.Length > LargeSegment) ReadInHalves(file, buffer, bytes.Length);
        else file.Read(0, bytes);
        return replay.Read(segment, bytes, isLast);
    }

    private static void ReadInHalves(IWalFile file, byte[] target, int length)
    {
        int half = length / 2;
        try
        {
            Parallel.Invoke(() => file.Read(0, target.AsSpan(0, half)), () => file.Read(half, target.AsSpan(half, length - half)));
        }
        catch (AggregateException e)
        {
            ExceptionDispatchInfo.Throw(e.InnerExceptions[0]);
        }
    }

    /// <summary>A crash happened between taking a segment into use and its first sync.</summary>
    private static void DeleteUnstarted(IWalDisk disk, List<WalSegment> segments)
    {
        if (segments.Count == 1) throw new WalCorruptException("the only segment has no contents");
        disk.Delete(segments[^1].Name);
        segments.RemoveAt(segments.Count - 1);
    }

    private void Continue(List<SegmentInUse> segments, WalReplay replay, WalContents contents)
    {
        foreach (SegmentInUse segment in segments) _segments.Enqueue(segment);
        _current = segments[^1].Segment;
        _file = _disk.Open(_current.Name);
        _written = _durable = replay.End;
        _checksum = replay.LastChecksum;
        _hardState = contents.HardState;
        _mark = contents.Marks.Count > 0 ? contents.Marks[^1] : SnapshotPoint.Origin;
        _nextIndex = Math.Max(1, replay.NextIndex);
        if (_disk.List().Contains(WalSegment.Spare)) _spare = _disk.Open(WalSegment.Spare);
        if (replay.TornBytes > 0) _file.Write(replay.End, new byte[replay.TornBytes]);

        // The last writes may be in the page cache only, and from here on they count as durable. After a failed sync Linux marks their
        // pages as clean, so they must be written again.
        _file.Write(replay.End - replay.Unconfirmed.Length, replay.Unconfirmed.Span);
        _file.Sync();
    }
}
