using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace MiniKube.Addons.Dns.Wire;

/// <summary>
/// Names as text: in lower case, without the last dot. A dot or backslash inside a label is escaped with a backslash.
/// </summary>
public static class WireName
{
    /// <summary>The limit of RFC 1035 for a name in a message.</summary>
    public const int MaxLength = 255;

    private const int PointerBits = 0xC0;

    /// <summary>Reads the name at an offset, and moves the offset behind it.</summary>
    /// <param name="isCompressible">Whether the name may contain pointers.</param>
    /// <returns>False if the name is malformed.</returns>
    public static bool TryRead(ReadOnlySpan<byte> packet, ref int offset, [NotNullWhen(true)] out string? name, bool isCompressible = true)
    {
        var text = new StringBuilder(64);
        var (at, end, length) = (offset, -1, 0);
        name = null;
        while (at < packet.Length && packet[at] is var size and not 0)
        {
            if ((size & PointerBits) == PointerBits)
            {
                if (!isCompressible || at + 1 >= packet.Length) return false;
                if (end < 0) end = at + 2;
                var target = ((size & ~PointerBits) << 8) | packet[at + 1];
                // Each pointer must lead further back, so that reading ends.
                if (target >= at) return false;
                at = target;
                if (++length > MaxLength) return false;
                continue;
            }

            if (size > 63 || at + size >= packet.Length || (length += size + 1) >= MaxLength) return false;
            if (text.Length > 0) text.Append('.');
            Append(text, packet.Slice(at + 1, size));
            at += size + 1;
        }

        if (at >= packet.Length) return false;
        offset = end < 0 ? at + 1 : end;
        name = text.ToString();
        return true;
    }

    /// <summary>Moves the offset behind a name.</summary>
    /// <returns>False if the packet ends before.</returns>
    public static bool TrySkip(ReadOnlySpan<byte> packet, ref int offset)
    {
        while (offset < packet.Length && packet[offset] is var size and not 0)
        {
            var isPointer = (size & PointerBits) == PointerBits;
            offset += isPointer ? 2 : size + 1;
            if (isPointer) return offset <= packet.Length;
        }

        return ++offset <= packet.Length;
    }

    /// <exception cref="FormatException">A label or the name is too long or empty.</exception>
    public static byte[] Encode(string name)
    {
        if (name.Length == 0) return [0];
        var bytes = new List<byte>(name.Length + 2) { 0 };
        var start = 0;
        for (var i = 0; i < name.Length; i++)
        {
            if (name[i] == '.')
            {
                EndLabel(bytes, start);
                start = bytes.Count;
                bytes.Add(0);
                continue;
            }

            if (name[i] == '\\' && i + 1 < name.Length) i++;
            bytes.Add((byte)name[i]);
        }

        EndLabel(bytes, start);
        bytes.Add(0);
        return bytes.Count <= MaxLength ? [.. bytes] : throw new FormatException($"the name {name} is too long");
    }

    /// <summary>A host name in the form of this class; null if it is not valid.</summary>
    internal static string? Normalize(string text)
    {
        var name = (text.EndsWith('.') ? text[..^1] : text).ToLowerInvariant();
        return name.Length == 0 || (name.Length <= MaxLength - 2 && name.Split('.').All(IsLabel)) ? name : null;

        static bool IsLabel(string part) => part.Length is > 0 and < 64 && part.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
    }

    private static void EndLabel(List<byte> bytes, int start)
    {
        var size = bytes.Count - start - 1;
        bytes[start] = size is > 0 and < 64 ? (byte)size : throw new FormatException("a label must have 1 to 63 characters");
    }

    private static void Append(StringBuilder text, ReadOnlySpan<byte> label)
    {
        foreach (var value in label)
        {
            if (value is (byte)'.' or (byte)'\\') text.Append('\\');
            text.Append(value is >= (byte)'A' and <= (byte)'Z' ? (char)(value | 0x20) : (char)value);
        }
    }
}
