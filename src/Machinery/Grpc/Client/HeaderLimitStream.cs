using System.Buffers.Binary;
using System.Net.Sockets;

namespace MiniKube.Machinery.Grpc.Client;

/// <summary>An HTTP/2 connection that tells the server how large its headers may be, so that the server resets only the call that exceeds
/// the limit. .NET does not announce its limit, and aborts all calls of the connection. The message of an error is a header, and container
/// runtimes and CSI drivers repeat in it what users have written.</summary>
internal sealed class HeaderLimitStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private const int PrefaceBytes = 24, FrameHeaderBytes = 9;
    private bool _hasAnnounced;

    /// <summary>SETTINGS_MAX_HEADER_LIST_SIZE, with a value of 16 KiB.</summary>
    private static ReadOnlySpan<byte> Setting => [0, 6, 0, 0, 0x40, 0];

    /// <summary>The first write begins with the connection preface and a SETTINGS frame.</summary>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_hasAnnounced) return base.WriteAsync(buffer, cancellationToken);
        _hasAnnounced = true;
        var length = BinaryPrimitives.ReadUInt16BigEndian(buffer.Span[(PrefaceBytes + 1)..]);
        var end = PrefaceBytes + FrameHeaderBytes + length;
        byte[] extended = [.. buffer.Span[..end], .. Setting, .. buffer.Span[end..]];
        BinaryPrimitives.WriteUInt16BigEndian(extended.AsSpan(PrefaceBytes + 1), (ushort)(length + Setting.Length));
        return base.WriteAsync(extended, cancellationToken);
    }
}
