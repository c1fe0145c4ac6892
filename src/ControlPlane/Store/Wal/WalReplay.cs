using System.Buffers.Binary;

namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>
/// Reads segments in order and collects their contents. Later frames win: an entry replaces all entries from its index on. Any damage is
/// corruption, except for an unfinished write at the very end of the last segment. Payloads are verified, but stay on the disk until they
/// are accessed (<see cref="WalRecoveredPayloads"/>).
/// </summary>
#pragma warning disable CA1001 // _recovered holds only memory, which whoever has its payloads still needs
internal sealed class WalReplay(IWalDisk disk)
#pragma warning restore CA1001
{
    private readonly List<Entry> _entries = [];
    private readonly List<SnapshotPoint> _marks = [];
    private WalRecoveredPayloads? _recovered;
    private bool _isRecoveredFull;
    private WalOwner? _owner;
    private HardState _hardState;

    /// <summary>Checksum of the last valid frame, which the next one continues.</summary>
    public uint LastChecksum { get; private set; }

    /// <summary>Position after the last valid frame of the last segment read.</summary>
    public int End { get; private set; }

    /// <summary>Number of bytes after <see cref="End"/> that belong to an unfinished write.</summary>
    public int TornBytes { get; private set; }

    /// <summary>The bytes just before <see cref="End"/> that no frame proves to be durable.</summary>
    public ReadOnlyMemory<byte> Unconfirmed { get; private set; }

    /// <summary>The next index when the segment was started.</summary>
    public ulong SegmentFirstIndex { get; private set; }

    /// <summary>Index after the last entry.</summary>
    public ulong NextIndex => _entries.Count > 0 ? _entries[^1].Index + 1 : _marks.Count > 0 ? _marks[^1].Index + 1 : 0;

    public WalContents Contents() => new(
        _owner ?? throw new WalCorruptException("the log has no header"), _hardState, _marks, _entries, TornBytes);

    /// <summary>Reads one segment. False if it is the last one and was never started.</summary>
    public bool Read(WalSegment segment, ReadOnlySpan<byte> bytes, bool isLast)
    {
        if (!Frame.IsValid(bytes, 0, out Frame header) || header.Type != FrameType.SegmentHeader)
        {
            if (isLast && WalTail.IsUnfinished(bytes, 0)) return false;
            throw new WalCorruptException($"{segment.Name}: no segment header");
        }

        TakeHeader(segment, header, bytes.Slice(Frame.HeaderSize, header.Length));
        int at = header.Size, durable = 0;
        uint checksum = header.Checksum;
        _isRecoveredFull = true;
        while (Frame.IsValid(bytes[at..], checksum, out Frame frame) && frame.Type != FrameType.SegmentHeader)
        {
            if (frame.Type == FrameType.Entry)
                TakeEntry(segment, new Entry(frame.Term, frame.Index, (EntryType)frame.Flags, Payload(segment, at, checksum, frame)));
            else Take(segment, frame, bytes.Slice(at + Frame.HeaderSize, frame.Length));
            checksum = frame.Checksum;
            durable = (int)Math.Min(frame.Durable, at);
            at += frame.Size;
        }

        Finish(segment, bytes, at, isLast);
        LastChecksum = checksum;
        if (isLast) Unconfirmed = bytes[durable..at].ToArray();
        return true;
    }

    private void Finish(WalSegment segment, ReadOnlySpan<byte> bytes, int at, bool isLast)
    {
        End = at;
        int dirty = bytes[at..].LastIndexOfAnyExcept((byte)0);
        if (dirty < 0) return;
        if (!isLast || !WalTail.IsUnfinished(bytes, at))
            throw new WalCorruptException($"{segment.Name}: damaged at offset {at}, in a part that had been durable");
        TornBytes = dirty + 1;
    }

    private void TakeHeader(WalSegment segment, Frame header, ReadOnlySpan<byte> payload)
    {
        (WalOwner owner, uint previous) = SegmentHeader.Decode(segment.Name, payload);
        if (header.Term != segment.Sequence) throw new WalCorruptException($"{segment.Name}: contains segment {header.Term}");
        if (_owner is not null && _owner != owner) throw new WalCorruptException($"{segment.Name}: belongs to another member");
        if (_owner is not null && previous != LastChecksum)
            throw new WalCorruptException($"{segment.Name}: does not continue the previous segment");
        _owner = owner;
        SegmentFirstIndex = header.Index;
    }

    private void Take(WalSegment segment, Frame frame, ReadOnlySpan<byte> payload)
    {
        switch (frame.Type)
        {
            case FrameType.HardState when payload.Length == 8:
                _hardState = new HardState(frame.Term, BinaryPrimitives.ReadUInt64LittleEndian(payload), frame.Index);
                break;
            case FrameType.SnapshotMark:
                TakeMark(new SnapshotPoint(frame.Index, frame.Term, ConfStateCodec.Decode(payload)));
                break;
            default:
                throw new WalCorruptException($"{segment.Name}: unknown frame type {frame.Type}");
        }
    }

    /// <param name="previous">Checksum of the previous frame.</param>
    private ReadOnlyMemory<byte> Payload(WalSegment segment, int at, uint previous, in Frame frame)
    {
        if (frame.Length == 0) return default;
        if (!_isRecoveredFull && _recovered!.TryTake(at, frame, out ReadOnlyMemory<byte> payload)) return payload;
        var next = new WalRecoveredPayloads(disk, segment, at, previous);
        if (_recovered is not null) _recovered.Next = next;
        (_recovered, _isRecoveredFull) = (next, false);
        next.TryTake(at, frame, out payload);
        return payload;
    }

    private void TakeEntry(WalSegment segment, Entry entry)
    {
        if (_entries.Count > 0)
        {
            ulong first = _entries[0].Index, next = _entries[^1].Index + 1;
            if (entry.Index > next) throw new WalCorruptException($"{segment.Name}: found entry {entry.Index}, expected {next}");
            if (entry.Index < first) _entries.Clear();
            else if (entry.Index < next) _entries.RemoveRange((int)(entry.Index - first), (int)(next - entry.Index));
        }

        _entries.Add(entry);
    }

    /// <summary>
    /// If the marked entry is in the log, later entries are kept. If it is not (a snapshot from the leader), the log starts again after it.
    /// If the mark is before the first entry here, its segments have been released, and a later mark covers the gap.
    /// </summary>
    private void TakeMark(SnapshotPoint mark)
    {
        if (_marks.Count > 0 && _marks[^1].Index == mark.Index) return;
        _marks.Add(mark);
        if (_entries.Count == 0) return;
        ulong first = _entries[0].Index;
        if (mark.Index < first) return;
        bool inside = mark.Index <= _entries[^1].Index && _entries[(int)(mark.Index - first)].Term == mark.Term;
        if (!inside) _entries.Clear();
    }
}
