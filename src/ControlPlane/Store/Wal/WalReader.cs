using System.Runtime.InteropServices;

namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>
/// Reads the payloads of a log in order, while it is applied after a start. It reads a few groups ahead on another thread, into buffers
/// that are reused: touching new memory costs more than reading. For one caller at a time.
/// </summary>
internal sealed class WalReader(TaskScheduler background)
{
    /// <summary>Number of groups that are read ahead, so that neither side has to wait for long.</summary>
    private const int ReadAheadCount = 4;

    private readonly Queue<Slot> _ahead = new();
    private readonly Stack<byte[]> _free = new();
    private Slot? _current;

    /// <summary>
    /// The bytes of a payload. If they are borrowed, they are valid until the next call. Payloads that were appended since the start
    /// stay valid, even when their segment is released.
    /// </summary>
    /// <exception cref="WalCorruptException">They have changed since the log was opened.</exception>
    public (ReadOnlyMemory<byte> Bytes, bool IsBorrowed) Read(ReadOnlyMemory<byte> payload)
    {
        if (!MemoryMarshal.TryGetMemoryManager(payload, out WalRecoveredPayloads? payloads, out int start, out int length))
        {
            Close();
            return (MemoryMarshal.TryGetMemoryManager(payload, out WalAppendedPayloads? _) ? payload.ToArray() : payload, false);
        }

        if (_current?.Payloads != payloads) MoveTo(payloads);
        return (_current!.Ensure().AsMemory(start, length), true);
    }

    /// <summary>Releases the buffers, because the log has probably been read. Reading may continue nevertheless.</summary>
    public void Close()
    {
        if (_current is null) return;
        Leave(_current);
        _current = null;
        while (_ahead.TryDequeue(out Slot? slot)) Leave(slot);
        _free.Clear();
    }

    private void MoveTo(WalRecoveredPayloads payloads)
    {
        if (_current is { } last)
        {
            Leave(last);
            last.Payloads.Next = null;
        }

        _current = null;
        while (_current is null && _ahead.TryDequeue(out Slot? slot))
        {
            if (slot.Payloads == payloads) _current = slot;
            else Leave(slot);
        }

        _current ??= new Slot(payloads, Buffer(payloads.Length));
        WalRecoveredPayloads? next = (_ahead.Count > 0 ? _ahead.Last() : _current).Payloads.Next;
        for (; next is not null && _ahead.Count < ReadAheadCount; next = next.Next)
        {
            var slot = new Slot(next, Buffer(next.Length));
            _ahead.Enqueue(slot);
            _ = Task.Factory.StartNew(slot.TryEnsure, CancellationToken.None, TaskCreationOptions.DenyChildAttach, background);
        }
    }

    private void Leave(Slot slot) => _free.Push(slot.Take());

    private byte[] Buffer(int length) =>
        _free.TryPop(out byte[]? buffer) && buffer.Length >= length
            ? buffer
            : GC.AllocateUninitializedArray<byte>(Math.Max(length, Math.Min(2 * length, WalRecoveredPayloads.MaxBytes)));

    /// <summary>A group of payloads and the buffer into which it is read, by whichever thread comes first.</summary>
    private sealed class Slot(WalRecoveredPayloads payloads, byte[] buffer)
    {
        private readonly Lock _lock = new();
        private bool _isRead;
        private bool _isTaken;

        public WalRecoveredPayloads Payloads => payloads;

        public byte[] Ensure()
        {
            lock (_lock)
            {
                if (!_isRead && !_isTaken) payloads.CopyTo(buffer);
                _isRead = true;
                return buffer;
            }
        }

        /// <summary>If this fails, it fails again for the thread that needs the bytes.</summary>
        public void TryEnsure()
        {
            try
            {
                Ensure();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Reported to the thread that needs the bytes.
            }
        }

        /// <summary>Returns the buffer, which will not be written any more.</summary>
        public byte[] Take()
        {
            lock (_lock)
            {
                _isTaken = true;
                return buffer;
            }
        }
    }
}
