using System.Buffers.Binary;
using System.Text;

namespace MiniKube.Fakes;

/// <summary>
/// Spoils inputs. Some changes know no format: flips, cuts, lengths that lie. Others know that texts have brackets, numbers and words.
/// </summary>
/// <param name="words">Words of the format, to be thrown in.</param>
public sealed class Mutator(Random random, IReadOnlyList<string>? words = null)
{
    /// <summary>Longer inputs are cut.</summary>
    private const int MaxLength = 128 * 1024;

    private static readonly string[] Numbers =
    [
        "0", "-0", "-1", "1", "127", "128", "255", "256", "65535", "65536", "2147483647", "2147483648", "-2147483648", "4294967295",
        "4294967296",
        "9223372036854775807", "9223372036854775808", "-9223372036854775808", "18446744073709551616", "1e999", "-1e-999", "0.1",
        "1E400000000", "00", "0x10", "NaN", "Infinity",
    ];

    private static readonly byte[][] BadText =
    [
        [0xff], [0xc0, 0x80], [0xed, 0xa0, 0x80], [0xe2, 0x82], [0xf4, 0x90, 0x80, 0x80], [0xef, 0xbb, 0xbf], [0], [0x7f],
        [0xe2, 0x80, 0xae],
        Encoding.ASCII.GetBytes("\\ud800"), Encoding.ASCII.GetBytes("\\u0000"), Encoding.ASCII.GetBytes("%00"),
        Encoding.ASCII.GetBytes("%ff"), Encoding.ASCII.GetBytes("../"),
    ];

    /// <param name="other">Another input of the same kind, to take parts from.</param>
    public byte[] Mutate(byte[] bytes, byte[]? other = null)
    {
        for (var rounds = random.Next(1, 5); rounds > 0; rounds--) bytes = Once(bytes, other ?? bytes);
        return bytes.Length > MaxLength ? bytes[..MaxLength] : bytes;
    }

    private byte[] Once(byte[] bytes, byte[] other)
    {
        if (bytes.Length == 0) return [(byte)random.Next(256)];
        var at = random.Next(bytes.Length);
        var (start, end) = Span(bytes, at);
        switch (random.Next(18))
        {
            case 0: return Change(bytes, at, (byte)(bytes[at] ^ (1 << random.Next(8))));
            case 1: return Change(bytes, at, (byte)random.Next(256));
            case 2: return bytes[..at];
            case 3: return [.. bytes[..at], .. bytes];
            case 4: return Insert(bytes, at, [0xff, 0xff, 0xff, 0xff, 0x7f]);
            case 5: return Insert(bytes, at, Noise());
            case 6: return Insert(bytes, at, BadText[random.Next(BadText.Length)]);
            case 7: return Replace(bytes, start, end, []);
            case 8: return Insert(bytes, end, bytes[start..end]);
            case 9: return Nest(bytes, start, end);
            case 10 or 11: return Replace(bytes, start, end, Part(other));
            case 12: return Number(bytes, at);
            case 13: return Integer(bytes, at);
            case 14: return Fill(bytes, start, end);
            case 15: return [.. bytes[..at], .. other[random.Next(other.Length + 1)..]];
            default:
                return Word() is { } word
                ? random.Next(2) == 0 ? Insert(bytes, at, word) : Replace(bytes, start, end, word)
                : Insert(bytes, end, bytes[start..end]);
        }
    }

    /// <summary>A bracket with all that it holds, or what lies between two separators.</summary>
    private static (int Start, int End) Span(byte[] bytes, int at)
    {
        if (bytes[at] is (byte)'{' or (byte)'[' or (byte)'(')
        {
            var depth = 0;
            for (var i = at; i < bytes.Length; i++)
            {
                if (bytes[i] is (byte)'{' or (byte)'[' or (byte)'(') depth++;
                else if (bytes[i] is (byte)'}' or (byte)']' or (byte)')' && --depth == 0) return (at, i + 1);
            }
        }

        var (start, end) = (at, at + 1);
        while (start > 0 && !IsSeparator(bytes[start - 1])) start--;
        while (end < bytes.Length && !IsSeparator(bytes[end])) end++;
        return (start, end);
    }

    private static bool IsSeparator(byte one) =>
        one is (byte)',' or (byte)'\n' or (byte)'{' or (byte)'}' or (byte)'[' or (byte)']' or (byte)'&' or (byte)';' or (byte)'.'
            or (byte)'/';

    /// <summary>The same again and again, side by side or each in the one before.</summary>
    private byte[] Nest(byte[] bytes, int start, int end)
    {
        var unit = random.Next(3) switch
        {
            0 => bytes[start..end],
            1 => bytes[start..Math.Min(end, start + random.Next(1, 8))],
            _ => "[{("u8.Slice(random.Next(3), 1).ToArray()
        };
        var most = random.Next(50) == 0 ? MaxLength : 200;
        var count = Math.Min(random.Next(2, 1 << random.Next(2, 17)), Math.Max(2, most / unit.Length));
        var many = new byte[unit.Length * count];
        for (var i = 0; i < count; i++) unit.CopyTo(many, i * unit.Length);
        return Insert(bytes, start, many);
    }

    /// <summary>Puts a number at a limit in place of one that is there.</summary>
    private byte[] Number(byte[] bytes, int at)
    {
        var start = bytes.AsSpan(at).IndexOfAnyInRange((byte)'0', (byte)'9') + at;
        if (start < at) return Insert(bytes, at, Encoding.ASCII.GetBytes(Numbers[random.Next(Numbers.Length)]));
        var end = start;
        while (end < bytes.Length && bytes[end] is >= (byte)'0' and <= (byte)'9') end++;
        return Replace(bytes, start, end, Encoding.ASCII.GetBytes(Numbers[random.Next(Numbers.Length)]));
    }

    /// <summary>Overwrites four bytes with a length or an offset that lies.</summary>
    private byte[] Integer(byte[] bytes, int at)
    {
        if (bytes.Length < 4) return bytes;
        bytes = [.. bytes];
        var target = bytes.AsSpan(Math.Min(at, bytes.Length - 4), 4);
        var value = random.Next(5) switch { 0 => int.MaxValue, 1 => -1, 2 => int.MinValue, 3 => bytes.Length, _ => random.Next(-5, 5000) };
        if (random.Next(2) == 0) BinaryPrimitives.WriteInt32BigEndian(target, value);
        else BinaryPrimitives.WriteInt32LittleEndian(target, value);
        return bytes;
    }

    private byte[] Fill(byte[] bytes, int start, int end)
    {
        bytes = [.. bytes];
        bytes.AsSpan(start, end - start).Fill(random.Next(2) == 0 ? (byte)0 : (byte)random.Next(256));
        return bytes;
    }

    private byte[] Part(byte[] other)
    {
        if (other.Length == 0) return [];
        var (start, end) = Span(other, random.Next(other.Length));
        return other[start..end];
    }

    private byte[] Noise()
    {
        var noise = new byte[random.Next(1, 40)];
        random.NextBytes(noise);
        return noise;
    }

    private byte[]? Word() => words is { Count: > 0 } ? Encoding.UTF8.GetBytes(words[random.Next(words.Count)]) : null;

    private static byte[] Change(byte[] bytes, int at, byte value)
    {
        bytes = [.. bytes];
        bytes[at] = value;
        return bytes;
    }

    private static byte[] Insert(byte[] bytes, int at, byte[] more) => Replace(bytes, at, at, more);

    private static byte[] Replace(byte[] bytes, int start, int end, byte[] by)
    {
        var result = new byte[bytes.Length - (end - start) + by.Length];
        bytes.AsSpan(0, start).CopyTo(result);
        by.CopyTo(result, start);
        bytes.AsSpan(end).CopyTo(result.AsSpan(start + by.Length));
        return result;
    }
}
