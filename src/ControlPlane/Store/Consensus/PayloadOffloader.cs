using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// Frees the memory of old payloads in the core's log: those of entries that are durable and not among the newest. They are replaced by
/// memory that is read from the write-ahead log on demand. Used by the core loop only.
/// </summary>
/// <param name="inMemory">How many entries keep their payloads, unless these are large.</param>
internal sealed class PayloadOffloader(RaftNode core, ulong inMemory)
{
    private const long MaxBytes = 8 << 20;

    /// <summary>A member that catches up can store entries faster than it applies them. It then reads them again.</summary>
    private const long MaxUnappliedBytes = 64 << 20;

    private readonly Queue<(ReadOnlyMemory<Entry> Entries, ReadOnlyMemory<byte>[] OnDisk, long Bytes)> _waiting = new();
    private long _bytes;
    private ulong _applied;

    /// <summary>Entries have become durable.</summary>
    public void Add(ReadOnlyMemory<Entry> entries, ReadOnlyMemory<byte>[] onDisk)
    {
        long bytes = 0;
        foreach (ref readonly Entry entry in entries.Span) bytes += entry.Size;
        _waiting.Enqueue((entries, onDisk, bytes));
        _bytes += bytes;
        if (_bytes > MaxUnappliedBytes) Offload();
    }

    /// <summary>Everything up to an index is applied.</summary>
    public void Applied(ulong index)
    {
        _applied = index;
        Offload();
    }

    private void Offload()
    {
        while (_waiting.TryPeek(out var oldest)
            && (_bytes > MaxUnappliedBytes || oldest.Entries.Span[^1].Index + (_bytes > MaxBytes ? 0 : inMemory) <= _applied))
        {
            core.Replace(oldest.Entries.Span, oldest.OnDisk);
            _bytes -= _waiting.Dequeue().Bytes;
        }
    }
}
