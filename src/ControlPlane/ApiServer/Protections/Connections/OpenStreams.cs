using System.Buffers.Binary;

namespace MiniKube.ControlPlane.ApiServer.Protections.Connections;

/// <summary>Finds out from the frames of an HTTP/2 connection when its streams end. Kestrel does not say: it completes a request when the
/// last 4 KiB of the response are buffered, and keeps the stream until the client makes room for them. One thread may report what is
/// received while another reports what is sent.</summary>
public sealed class OpenStreams
{
    public const int FrameHeaderLength = 9;

    private const byte DataFrame = 0, HeadersFrame = 1, ResetFrame = 3, EndStreamFlag = 1;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, Action?> _open = [];
    private readonly byte[] _sentHeader = new byte[FrameHeaderLength];
    private int _sentHeaderLength;
    private int _sentPayloadLeft;
    private int _highest;

    public static int PayloadLength(ReadOnlySpan<byte> header) => (int)(BinaryPrimitives.ReadUInt32BigEndian(header) >> 8);

    public static bool StartsRequest(ReadOnlySpan<byte> header) => header[3] == HeadersFrame;

    /// <summary>Calls <paramref name="ended"/> once: when the stream ends, or now if it has ended.</summary>
    public void WhenEnded(int stream, Action ended)
    {
        lock (_gate)
        {
            if (_open.ContainsKey(stream))
            {
                _open[stream] = ended;
                return;
            }
        }
        ended();
    }

    /// <param name="header">Of a frame that Kestrel has not seen yet.</param>
    public void Received(ReadOnlySpan<byte> header)
    {
        int stream = StreamOf(header);
        if (header[3] == ResetFrame)
            End(stream);
        if (!StartsRequest(header) || stream <= _highest)
            return;
        lock (_gate)
            _open[_highest = stream] = null;
    }

    /// <param name="bytes">The next part of the output, divided anywhere.</param>
    public void Sent(ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length > _sentPayloadLeft)
        {
            bytes = bytes[_sentPayloadLeft..];
            int length = Math.Min(bytes.Length, FrameHeaderLength - _sentHeaderLength);
            bytes[..length].CopyTo(_sentHeader.AsSpan(_sentHeaderLength));
            bytes = bytes[length..];
            _sentHeaderLength = (_sentHeaderLength + length) % FrameHeaderLength;
            _sentPayloadLeft = _sentHeaderLength == 0 ? PayloadLength(_sentHeader) : 0;
            if (_sentHeaderLength == 0 && EndsStream(_sentHeader))
                End(StreamOf(_sentHeader));
        }
        _sentPayloadLeft -= bytes.Length;
    }

    /// <summary>The connection has ended.</summary>
    public void EndAll()
    {
        int[] streams;
        lock (_gate)
            streams = [.. _open.Keys];
        foreach (int stream in streams)
            End(stream);
    }

    private static int StreamOf(ReadOnlySpan<byte> header) => BinaryPrimitives.ReadInt32BigEndian(header[5..]) & int.MaxValue;

    private static bool EndsStream(ReadOnlySpan<byte> header) =>
        header[3] == ResetFrame || (header[3] is DataFrame or HeadersFrame && (header[4] & EndStreamFlag) != 0);

    private void End(int stream)
    {
        Action? ended;
        lock (_gate)
            _open.Remove(stream, out ended);
        ended?.Invoke();
    }
}
