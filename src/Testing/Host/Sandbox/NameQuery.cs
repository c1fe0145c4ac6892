using System.Net;
using System.Text;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>Answers a DNS query (RFC 1035). A name has only IPv4 addresses, and they must not be cached.</summary>
internal static class NameQuery
{
    /// <summary>With the longest name, the reply still fits into 512 bytes.</summary>
    private const int MaxAddresses = 15;

    private const int Header = 12, MaxLabel = 63, TypeAndClass = 4;
    private const byte AuthoritativeReply = 0x84, RecursionAvailable = 0x80, NoSuchName = 3;

    /// <param name="resolve">Gets the name in lower case, and returns no address if the name does not exist.</param>
    /// <returns>Null if the query is malformed.</returns>
    public static byte[]? Answer(ReadOnlySpan<byte> query, Func<string, IPAddress[]> resolve)
    {
        var (labels, end) = (new List<string>(), Header);
        while (end < query.Length && query[end] is > 0 and <= MaxLabel && end + query[end] < query.Length)
        {
            labels.Add(Encoding.ASCII.GetString(query.Slice(end + 1, query[end])));
            end += query[end] + 1;
        }

        if (end + TypeAndClass >= query.Length || query[end] != 0) return null;
        var addresses = resolve(string.Join('.', labels).ToLowerInvariant());
        var count = query.Slice(end + 1, 2) is [0, 1] ? Math.Min(addresses.Length, MaxAddresses) : 0;
        var (flags, code) = (AuthoritativeReply | (query[2] & 1), RecursionAvailable | (addresses.Length == 0 ? NoSuchName : 0));
        List<byte> reply = [query[0], query[1], (byte)flags, (byte)code, 0, 1, 0, (byte)count, 0, 0, 0, 0];
        reply.AddRange(query[Header..(end + 1 + TypeAndClass)]);
        // A pointer to the question's name, the type A, the class IN, a lifetime of zero, and the length of the address.
        foreach (var address in addresses.Take(count))
            reply.AddRange([0xC0, Header, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, .. address.GetAddressBytes()]);
        return [.. reply];
    }
}
