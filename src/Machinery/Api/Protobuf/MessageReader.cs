using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Protobuf;

/// <summary>Reads the fields of a protobuf message. Unlike <c>CodedInputStream</c>, it neither copies nor allocates for a nested message.
/// Malformed input causes a <see cref="DecodeException"/>.</summary>
internal ref struct MessageReader(ReadOnlySpan<byte> message)
{
    private const int Varint = 0, Fixed64 = 1, Delimited = 2, Fixed32 = 5;

    private readonly ReadOnlySpan<byte> _message = message;
    private int _at;
    private int _wireType;

    /// <summary>The number of the current field.</summary>
    public int Number { get; private set; }

    public readonly bool IsDelimited => _wireType == Delimited;

    public readonly bool IsAtEnd => _at == _message.Length;

    /// <summary>Moves to the next field. The caller has read or skipped the value of the previous one.</summary>
    public bool Next()
    {
        if (IsAtEnd)
            return false;
        var tag = (uint)ReadInt64();
        (Number, _wireType) = ((int)(tag >> 3), (int)(tag & 7));
        return Number > 0 ? true : throw new DecodeException("proto: illegal tag 0");
    }

    /// <summary>Skips the value if it is zero or empty.</summary>
    public bool TrySkipZero()
    {
        if (IsAtEnd || _message[_at] != 0)
            return false;
        _at++;
        return true;
    }

    public long ReadInt64()
    {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = IsAtEnd ? throw Truncated() : _message[_at++];
            value |= (next & 0x7FL) << shift;
            if (next < 0x80)
                return value;
        }
        throw new DecodeException("proto: integer overflow");
    }

    public double ReadDouble() => BinaryPrimitives.ReadDoubleLittleEndian(Take(sizeof(double)));

    public ReadOnlySpan<byte> ReadBytes() => Take(ReadInt64());

    public string ReadString() => ReadBytes() is var text && Utf8.IsValid(text)
        ? Encoding.UTF8.GetString(text)
        : throw new DecodeException("a string is invalid UTF-8");

    public void Skip()
    {
        if (_wireType == Varint)
            ReadInt64();
        else
            Take(_wireType switch
            {
                Delimited => ReadInt64(),
                Fixed64 => sizeof(long),
                Fixed32 => sizeof(int),
                _ => throw new DecodeException($"proto: illegal wireType {_wireType}"),
            });
    }

    private static DecodeException Truncated() => new("unexpected EOF");

    private ReadOnlySpan<byte> Take(long length)
    {
        if ((ulong)length > (ulong)(_message.Length - _at))
            throw Truncated();
        _at += (int)length;
        return _message.Slice(_at - (int)length, (int)length);
    }
}
