using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>The channels of a client that speaks SPDY: a stream each, which the client opens.</summary>
public sealed class SpdyChannels(SpdyServer spdy) : IClientChannels
{
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(30);
    private readonly Dictionary<uint, byte> _channels = [];
    private byte? _ended;
    private bool _closed;

    /// <summary>Waits until the client has opened the streams that its request specifies.</summary>
    /// <exception cref="InvalidDataException">It opens others, or does something else.</exception>
    /// <exception cref="IOException">It hangs up, or takes too long.</exception>
    public async Task OpenAsync(SessionRequest request, TimeProvider time, CancellationToken cancellationToken)
    {
        var wanted = new HashSet<byte> { ChannelSocket.Error };
        if (request.Stdin) wanted.Add(ChannelSocket.Stdin);
        if (request.Stdout) wanted.Add(ChannelSocket.Stdout);
        if (request.Stderr) wanted.Add(ChannelSocket.Stderr);
        if (request.Tty) wanted.Add(ChannelSocket.Resize);
        using var late = new CancellationTokenSource(OpenTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        try
        {
            while (wanted.Count > 0)
            {
                var (frame, headers) = await spdy.ReceiveAsync(either.Token)
                    ?? throw new IOException("the client hung up before it had created its streams");
                var type = headers.GetValueOrDefault("streamtype", "");
                if (frame.Type != SpdyFrameType.SynStream || Channel(type) is not { } channel || !wanted.Remove(channel))
                    throw new InvalidDataException($"invalid stream type \"{type}\"");
                _channels[frame.StreamId] = channel;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException("timed out waiting for client to create streams");
        }
    }

    public async Task SendAsync(byte channel, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        if (data.IsEmpty) return;
        foreach (var (id, own) in _channels)
        {
            if (own == channel) await spdy.SendAsync(id, data, fin: false, cancellationToken);
        }
    }

    public async Task<(byte Channel, ReadOnlyMemory<byte> Data)?> ReceiveAsync(CancellationToken cancellationToken)
    {
        // The last data of a stream can bring its end.
        if (_ended is { } ended)
        {
            _ended = null;
            return (ChannelSocket.Close, new[] { ended });
        }
        while (await spdy.ReceiveAsync(cancellationToken) is var (frame, _))
        {
            if (frame.Type == SpdyFrameType.SynStream) throw new InvalidDataException("the session has all its streams");
            if (!_channels.TryGetValue(frame.StreamId, out var channel)) continue;
            if (!frame.Payload.IsEmpty)
            {
                _ended = frame.Fin ? channel : null;
                return (channel, frame.Payload);
            }
            if (frame.Fin) return (ChannelSocket.Close, new[] { channel });
        }
        return null;
    }

    public async Task CloseAsync(CancellationToken cancellationToken)
    {
        if (_closed) return;
        _closed = true;
        foreach (var id in _channels.Keys) await spdy.SendAsync(id, default, fin: true, cancellationToken);
    }

    private static byte? Channel(string streamType) => streamType switch
    {
        "stdin" => ChannelSocket.Stdin,
        "stdout" => ChannelSocket.Stdout,
        "stderr" => ChannelSocket.Stderr,
        "error" => ChannelSocket.Error,
        "resize" => ChannelSocket.Resize,
        _ => null,
    };
}
