using System.Buffers.Binary;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>LZ77 with a dictionary: a sample of the texts that are to be compressed. The compressors of .NET take no dictionary, and gain
/// little on one object. Immutable.</summary>
/// <remarks>The format is never stored or sent. It begins with the length of the text, in two bytes. A byte below 128 is the number of
/// literal bytes that follow. Any other is the length of a copy, and is followed by its position in the sample and the text after it.
/// </remarks>
internal sealed class TextCompressor
{
    /// <summary>The longest text, and the longest sample.</summary>
    public const int MaxBytes = 24 * 1024;

    private const int Copy = 128, MinCopy = sizeof(ulong), MaxCopy = MinCopy + 127, HashBits = 12;

    private readonly ushort[] _positions = new ushort[1 << HashBits];

    public TextCompressor(byte[] sample)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(sample.Length, MaxBytes);
        Sample = sample;
        for (int at = 0; at <= sample.Length - MinCopy; at++)
            _positions[Hash(sample.AsSpan(at))] = (ushort)at;
    }

    public byte[] Sample { get; }

    public static byte[] Expand(ReadOnlySpan<byte> sample, ReadOnlySpan<byte> compressed)
    {
        byte[] text = GC.AllocateUninitializedArray<byte>(BinaryPrimitives.ReadUInt16LittleEndian(compressed));
        compressed = compressed[sizeof(ushort)..];
        for (int end = 0; compressed is [var code, .. var rest];)
        {
            int from = code < Copy ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(rest);
            ReadOnlySpan<byte> part = code < Copy ? rest[..code]
                : from < sample.Length ? sample.Slice(from, code - Copy + MinCopy)
                : text.AsSpan(from - sample.Length, code - Copy + MinCopy);
            part.CopyTo(text.AsSpan(end));
            end += part.Length;
            compressed = rest[(code < Copy ? code : sizeof(ushort))..];
        }

        return text;
    }

    /// <param name="text">Any bytes, at most <see cref="MaxBytes"/>.</param>
    public byte[] Compress(ReadOnlySpan<byte> text)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(text.Length, MaxBytes);
        ReadOnlySpan<byte> sample = Sample;
        Span<byte> output = stackalloc byte[text.Length + (text.Length / 64) + 8];
        Span<ushort> positions = stackalloc ushort[_positions.Length];
        _positions.CopyTo(positions);
        BinaryPrimitives.WriteUInt16LittleEndian(output, (ushort)text.Length);

        // Where the previous copy would go on. Texts like the sample mostly differ from it in values of the same length.
        var (written, done, shift) = (sizeof(ushort), 0, 0);
        for (int at = 0; at <= text.Length - MinCopy; at = Math.Max(at + 1, done))
        {
            ref ushort known = ref positions[Hash(text[at..])];
            var (from, length) = (at + shift, at + shift < sample.Length ? Match(sample[(at + shift)..], text[at..]) : 0);
            if (length < MaxCopy)
            {
                var other = Match(known < sample.Length ? sample[known..] : text[(known - sample.Length)..at], text[at..]);
                if (other > length) (from, length) = (known, other);
            }

            known = (ushort)(sample.Length + at);
            if (length < MinCopy)
                continue;
            written += WriteLiterals(text[done..at], output[written..]);
            output[written] = (byte)(Copy + length - MinCopy);
            BinaryPrimitives.WriteUInt16LittleEndian(output[(written + 1)..], (ushort)from);
            (written, done, shift) = (written + 3, at + length, from < sample.Length ? from - at : shift);
        }

        written += WriteLiterals(text[done..], output[written..]);
        return output[..written].ToArray();
    }

    private static int Match(ReadOnlySpan<byte> earlier, ReadOnlySpan<byte> text) =>
        earlier[..Math.Min(earlier.Length, MaxCopy)].CommonPrefixLength(text);

    private static int WriteLiterals(ReadOnlySpan<byte> literals, Span<byte> output)
    {
        int written = 0;
        while (!literals.IsEmpty)
        {
            int length = Math.Min(literals.Length, Copy - 1);
            output[written] = (byte)length;
            literals[..length].CopyTo(output[(written + 1)..]);
            written += 1 + length;
            literals = literals[length..];
        }

        return written;
    }

    private static int Hash(ReadOnlySpan<byte> text) =>
        (int)(unchecked(BinaryPrimitives.ReadUInt64LittleEndian(text) * 0x9E3779B97F4A7C15) >> (64 - HashBits));
}
