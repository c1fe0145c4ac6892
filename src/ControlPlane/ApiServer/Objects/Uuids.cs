using System.Security.Cryptography;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>Random UUIDs (version 4), for objects and requests. <see cref="Guid.NewGuid"/> makes a system call for each one.</summary>
internal static class Uuids
{
    private const int Bytes = 16;

    [ThreadStatic]
    private static byte[]? _random;

    [ThreadStatic]
    private static int _left;

    public static string Next()
    {
        if (_left == 0)
            (_random, _left) = (RandomNumberGenerator.GetBytes(64 * Bytes), 64);
        Span<byte> id = _random.AsSpan(--_left * Bytes, Bytes);
        id[6] = (byte)((id[6] & 0x0F) | 0x40); // the version
        id[8] = (byte)((id[8] & 0x3F) | 0x80); // the variant
        return new Guid(id, bigEndian: true).ToString("D");
    }
}
