namespace MiniKube.Machinery.Raft.Log;

/// <summary>
/// The part of the log that is not compacted, in memory. These indexes never decrease from left to right: Applied, HandedToApply,
/// Committed; and Stable, HandedToDisk, LastIndex. Stable and Committed are independent of each other. This file contains reading and
/// appending; RaftLog.Handover.cs what is being stored and applied.
/// </summary>
internal sealed partial class RaftLog
{
    private readonly List<Entry> _entries;
    private ulong _baseIndex;
    private ulong _baseTerm;

    public RaftLog(RecoveredState recovered)
    {
        _baseIndex = recovered.Snapshot.Index;
        _baseTerm = recovered.Snapshot.Term;
        _entries = [.. recovered.Entries];
        for (int i = 0; i < _entries.Count; i++)
        {
            if (_entries[i].Index != _baseIndex + 1 + (ulong)i)
                throw new RaftInvariantException($"recovered log has a gap before entry {_entries[i].Index}");
        }

        Stable = _handedToDisk = Offered = LastIndex;
        Committed = Math.Max(_baseIndex, Math.Min(recovered.HardState.Commit, LastIndex));
        HandedToApply = Applied = _baseIndex;
    }

    /// <summary>First index whose entry is in memory.</summary>
    public ulong FirstIndex => _baseIndex + 1;

    public ulong LastIndex => _baseIndex + (ulong)_entries.Count;

    public ulong LastTerm => _entries.Count > 0 ? _entries[^1].Term : _baseTerm;

    public ulong Committed { get; private set; }

    /// <summary>Highest index known to be durable on this member.</summary>
    public ulong Stable { get; private set; }

    public ulong HandedToApply { get; private set; }

    public ulong Applied { get; private set; }

    /// <summary>The term of the entry at an index; false if it is compacted or does not exist yet.</summary>
    public bool TryTerm(ulong index, out ulong term)
    {
        term = 0;
        if (index < _baseIndex || index > LastIndex) return false;
        term = index == _baseIndex ? _baseTerm : At(index).Term;
        return true;
    }

    public bool Matches(ulong index, ulong term) => TryTerm(index, out ulong mine) && mine == term;

    /// <summary>Whether a log that ends at this index and term is at least as complete as this one.</summary>
    public bool IsUpToDate(ulong index, ulong term) => term > LastTerm || (term == LastTerm && index >= LastIndex);

    /// <summary>Appends an entry, which must follow the last index.</summary>
    public void Append(Entry entry)
    {
        if (entry.Index != LastIndex + 1) throw new RaftInvariantException($"append of {entry.Index} after {LastIndex}");
        _entries.Add(entry);
    }

    /// <summary>
    /// Appends a leader's entries after the given index and term; false if this log has no such entry. Conflicting entries are replaced
    /// together with all that follow them; existing equal entries are kept.
    /// </summary>
    public bool TryAppend(ulong index, ulong term, ulong commit, ReadOnlySpan<Entry> entries, out ulong lastNew)
    {
        lastNew = 0;
        if (!Matches(index, term)) return false;
        lastNew = index + (ulong)entries.Length;
        for (int i = 0; i < entries.Length; i++)
        {
            if (Matches(entries[i].Index, entries[i].Term)) continue;
            if (entries[i].Index <= LastIndex) Truncate(entries[i].Index);
            foreach (Entry entry in entries[i..]) Append(entry);
            break;
        }

        OfferAll();
        CommitTo(Math.Min(commit, lastNew));
        return true;
    }

    /// <summary>
    /// The largest index at or before <paramref name="index"/> whose term is at most <paramref name="term"/>: the last position at which
    /// two logs can agree.
    /// </summary>
    public (ulong Index, ulong Term) FindConflictByTerm(ulong index, ulong term)
    {
        for (; index > 0; index--)
        {
            if (!TryTerm(index, out ulong mine)) return (index, 0);
            if (mine <= term) return (index, mine);
        }

        return (0, 0);
    }

    /// <summary>Increases the commit index; never decreases it.</summary>
    public bool CommitTo(ulong index)
    {
        if (index <= Committed) return false;
        if (index > LastIndex) throw new RaftInvariantException($"commit of {index} beyond the last entry {LastIndex}");
        Committed = index;
        return true;
    }

    /// <summary>The entries from an index on: as many as fit, but at least one if there is one.</summary>
    public Entry[] Slice(ulong from, ulong through, long maxBytes)
    {
        if (from > through) return [];
        int start = Offset(from), count = 0;
        long bytes = 0;
        for (ulong index = from; index <= through; index++, count++)
        {
            bytes += _entries[start + count].Size;
            if (bytes > maxBytes && count > 0) break;
        }

        var slice = new Entry[count];
        _entries.CopyTo(start, slice, 0, count);
        return slice;
    }

    /// <summary>Replaces the payload of an entry by a copy, if the entry is still in memory.</summary>
    public void Replace(in Entry entry, ReadOnlyMemory<byte> copy)
    {
        if (entry.Index < FirstIndex || entry.Index > LastIndex || copy.IsEmpty) return;
        int place = Offset(entry.Index);
        if (_entries[place].Term == entry.Term) _entries[place] = _entries[place] with { Data = copy };
    }

    /// <summary>Whether there is a configuration change in the range (after, through].</summary>
    public bool HasConfChange(ulong after, ulong through)
    {
        for (ulong index = Math.Max(after + 1, FirstIndex); index <= through; index++)
            if (At(index).Type == EntryType.ConfChange) return true;
        return false;
    }

    /// <summary>Total payload of the entries in the range (after, through].</summary>
    public long PayloadBytes(ulong after, ulong through)
    {
        long bytes = 0;
        for (ulong index = Math.Max(after + 1, FirstIndex); index <= through; index++) bytes += At(index).Data.Length;
        return bytes;
    }

    /// <summary>Drops entries up to an index that has been applied and is covered by a stored snapshot.</summary>
    public void Compact(ulong through)
    {
        if (through <= _baseIndex) return;
        if (through > Applied || through > Stable)
            throw new RaftInvariantException($"compaction of {through} beyond applied {Applied} or stable {Stable}");
        _baseTerm = At(through).Term;
        _entries.RemoveRange(0, Offset(through) + 1);
        _baseIndex = through;
    }

    private Entry At(ulong index) => _entries[Offset(index)];

    private int Offset(ulong index) => checked((int)(index - _baseIndex - 1));

    private void Truncate(ulong from)
    {
        if (from <= Committed) throw new RaftInvariantException($"entry {from} conflicts with the committed {Committed}");
        _entries.RemoveRange(Offset(from), (int)(LastIndex - from + 1));
        ClipHandover(from - 1);
    }
}
