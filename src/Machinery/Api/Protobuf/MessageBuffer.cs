using System.Buffers.Binary;
using System.Text;

namespace MiniKube.Machinery.Api.Protobuf;

/// <summary>The bytes of a protobuf message that is written in one pass: the length of a nested message is inserted when it ends.
/// Not thread-safe.</summary>
public sealed class MessageBuffer
{
    private const int Varint = 0;
    private const int Fixed64 = 1;
    private const int Delimited = 2;
    private const int LongestVarint = 10;

    private const int MaxReusedBytes = 128 * 1024;

    [ThreadStatic]
    private static MessageBuffer? _spare;

    private byte[] _bytes = new byte[1024];

    public int Length { get; private set; }

    /// <summary>Valid until the buffer is changed.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, Length);

    /// <summary>An empty buffer, usually one that this thread has used before.</summary>
    public static MessageBuffer Rent()
    {
        MessageBuffer buffer = _spare ?? new();
        _spare = null;
        return buffer;
    }

    /// <summary>Offers the buffer for reuse. The caller must not use it any more.</summary>
    public void Return()
    {
        Clear();
        if (_bytes.Length <= MaxReusedBytes)
            _spare = this;
    }

    public void Clear() => Length = 0;

    public byte[] ToArray() => _bytes[..Length];

    public void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Room(bytes.Length));
        Length += bytes.Length;
    }

    public void Integer(int number, long value)
    {
        Reserve(2 * LongestVarint);
        Length = Encode((ulong)value, Tag(number, Varint));
    }

    public void Real(int number, double value)
    {
        Reserve(LongestVarint);
        Length = Tag(number, Fixed64);
        BinaryPrimitives.WriteDoubleLittleEndian(Room(sizeof(double)), value);
        Length += sizeof(double);
    }

    public void Bytes(int number, ReadOnlySpan<byte> value)
    {
        Announce(number, value.Length);
        Append(value);
    }

    public void Text(int number, string value) => Bytes(number, Encoding.UTF8.GetBytes(value));

    /// <summary>Starts a field whose length is known. The caller provides that many bytes.</summary>
    public void Announce(int number, long length)
    {
        Reserve(2 * LongestVarint);
        Length = Encode((ulong)length, Tag(number, Delimited));
    }

    /// <summary>Starts a nested message.</summary>
    /// <returns>The argument for <see cref="End"/>.</returns>
    public int Begin(int number)
    {
        Announce(number, 0);
        return Length;
    }

    public void End(int start)
    {
        int length = Length - start;
        if (length >= 0x80)
        {
            int extra = SizeOfVarint(length) - 1;
            Reserve(extra);
            Buffer.BlockCopy(_bytes, start, _bytes, start + extra, length);
            Length += extra;
        }
        Encode((ulong)length, start - 1);
    }

    /// <summary>The size of a field with a number below 16 and content of this length.</summary>
    public static int SizeOfField(int length) => 1 + SizeOfVarint(length) + length;

    private static int SizeOfVarint(int value) => (System.Numerics.BitOperations.Log2((uint)value) / 7) + 1;

    private int Tag(int number, int type) => Encode((ulong)((number << 3) | type), Length);

    /// <returns>The position after the value.</returns>
    private int Encode(ulong value, int at)
    {
        byte[] bytes = _bytes;
        for (; value >= 0x80; value >>= 7)
            bytes[at++] = (byte)(value | 0x80);
        bytes[at] = (byte)value;
        return at + 1;
    }

    private Span<byte> Room(int count)
    {
        Reserve(count);
        return new Span<byte>(_bytes, Length, count);
    }

    private void Reserve(int count)
    {
        if (_bytes.Length - Length < count)
            Array.Resize(ref _bytes, Math.Max(2 * _bytes.Length, Length + count));
    }
}
