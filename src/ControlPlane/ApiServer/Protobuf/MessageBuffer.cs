using System.Buffers.Binary;
using System.Text;

namespace MiniKube.ControlPlane.ApiServer.Protobuf;

/// <summary>The bytes of a protobuf message that is written in one pass: the length of a nested message is inserted when it ends.
/// Not thread-safe.</summary>
public sealed class MessageBuffer
{
    private const int Varint = 0;
    private const int Fixed64 = 1;
    private const int Delimited = 2;
    private const int LongestVarint = 10;

    private byte[] _bytes = new byte[1024];

    public int Length { get; private set; }

    /// <summary>Valid until the buffer is changed.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, Length);

    public void Clear() => Length = 0;

    public void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Room(bytes.Length));
        Length += bytes.Length;
    }

    public void Integer(int number, long value)
    {
        Tag(number, Varint);
        Append((ulong)value);
    }

    public void Real(int number, double value)
    {
        Tag(number, Fixed64);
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
        Tag(number, Delimited);
        Append((ulong)length);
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
        Span<byte> prefix = stackalloc byte[LongestVarint];
        int extra = Encode((ulong)length, prefix) - 1;
        if (extra > 0)
        {
            Room(extra);
            _bytes.AsSpan(start, length).CopyTo(_bytes.AsSpan(start + extra));
            Length += extra;
        }
        prefix[..(extra + 1)].CopyTo(_bytes.AsSpan(start - 1));
    }

    private void Tag(int number, int type) => Append((ulong)((number << 3) | type));

    private void Append(ulong value) => Length += Encode(value, Room(LongestVarint));

    private static int Encode(ulong value, Span<byte> into)
    {
        int count = 0;
        for (; value >= 0x80; value >>= 7)
            into[count++] = (byte)(value | 0x80);
        into[count] = (byte)value;
        return count + 1;
    }

    private Span<byte> Room(int count)
    {
        if (_bytes.Length - Length < count)
            Array.Resize(ref _bytes, Math.Max(2 * _bytes.Length, Length + count));
        return _bytes.AsSpan(Length);
    }
}
