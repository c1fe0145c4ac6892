using System.Buffers.Binary;
using Google.Protobuf;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>
/// A batch of messages for a peer: a length followed by a <see cref="PeerBatch"/>. The messages are written directly into a reusable
/// buffer, and their entries are copied from the log only once. For one thread at a time.
/// </summary>
internal sealed class PeerFrame
{
    private const int InitialBytes = 16 << 10;
    private const int MaxKeptBytes = 4 << 20;
    private const int MaxVarintBytes = 5;
    private const byte MessagesTag = (PeerBatch.MessagesFieldNumber << 3) | 2;
    private const byte EntriesTag = (PeerMessage.EntriesFieldNumber << 3) | 2;

    private readonly PeerMessage _wire = new();
    private byte[] _buffer = new byte[InitialBytes];
    private int _length = PeerStream.FrameHeader;

    /// <summary>The number of messages since <see cref="Clear"/>.</summary>
    public int Count { get; private set; }

    /// <summary>The current size of the frame.</summary>
    public int Length => _length;

    /// <summary>The complete frame. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Finish()
    {
        BinaryPrimitives.WriteInt32LittleEndian(_buffer, _length - PeerStream.FrameHeader);
        return _buffer.AsSpan(0, _length);
    }

    /// <summary>Starts the next frame. The buffer of an unusually large one is released.</summary>
    public void Clear()
    {
        if (_buffer.Length > MaxKeptBytes) _buffer = new byte[InitialBytes];
        _length = PeerStream.FrameHeader;
        Count = 0;
    }

    /// <summary>Adds a message, or nothing if its entries cannot be read.</summary>
    public void Add(Message message)
    {
        int before = _length;
        try
        {
            Write(message);
            Count++;
        }
        catch
        {
            _length = before;
            throw;
        }
    }

    private void Write(Message message)
    {
        PeerMessages.Fill(_wire, message);
        ReadOnlySpan<Entry> entries = message.Entries.Span;
        int head = _wire.CalculateSize(), block = entries.IsEmpty ? 0 : EntryCodec.Measure(entries);
        int size = head + (entries.IsEmpty ? 0 : 1 + SizeOf(block) + block);
        Reserve(1 + MaxVarintBytes + size);
        Append(MessagesTag, size);
        _wire.WriteTo(_buffer.AsSpan(_length, head));
        _length += head;
        if (!entries.IsEmpty)
        {
            Append(EntriesTag, block);
            _length += EntryCodec.Write(entries, _buffer.AsSpan(_length, block));
        }
    }

    private void Reserve(int more)
    {
        if (_buffer.Length >= _length + more) return;
        Array.Resize(ref _buffer, Math.Max(_buffer.Length * 2, _length + more));
    }

    /// <summary>Writes the tag and the length of a field that contains bytes or a message.</summary>
    private void Append(byte tag, int length)
    {
        _buffer[_length++] = tag;
        _length += Varint.Write(_buffer.AsSpan(_length), (ulong)length);
    }

    private static int SizeOf(int number) => Varint.Measure((ulong)number);
}
