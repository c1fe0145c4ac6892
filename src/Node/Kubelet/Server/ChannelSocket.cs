using System.Buffers;
using System.Buffers.Text;
using System.Net.WebSockets;
using System.Text;
using MiniKube.Machinery.Api.Records;
using ApiStatus = MiniKube.Machinery.Api.Meta.Status;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>A WebSocket whose messages begin with the number of a channel. Sends are serialized.</summary>
public sealed class ChannelSocket(WebSocket socket, ChannelProtocol protocol) : IClientChannels, IDisposable
{
    public const byte Stdin = 0;
    public const byte Stdout = 1;
    public const byte Stderr = 2;
    public const byte Error = 3;
    public const byte Resize = 4;

    /// <summary>Of version 5: the second byte names a channel that the peer will write no more.</summary>
    public const byte Close = 255;

    private readonly SemaphoreSlim _sending = new(1);
    private readonly byte[] _received = new byte[32 * 1024];
    private byte? _channel;

    public async Task SendAsync(byte channel, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        if (channel == Error && !protocol.HasStatus && (data = FailureIn(data)).IsEmpty) return;
        byte[] message = protocol.IsText
            ? Encoding.ASCII.GetBytes((char)('0' + channel) + Convert.ToBase64String(data.Span))
            : [channel, .. data.Span];
        var type = protocol.IsText ? WebSocketMessageType.Text : WebSocketMessageType.Binary;
        await _sending.WaitAsync(cancellationToken);
        try
        {
            if (socket.State == WebSocketState.Open)
                await socket.SendAsync(message, type, endOfMessage: true, cancellationToken);
        }
        finally
        {
            _sending.Release();
        }
    }

    /// <inheritdoc/>
    public async Task<(byte Channel, ReadOnlyMemory<byte> Data)?> ReceiveAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (protocol.IsText) return await ReceiveTextAsync(cancellationToken);
            while (true)
            {
                var part = await socket.ReceiveAsync(_received.AsMemory(), cancellationToken);
                if (part.MessageType == WebSocketMessageType.Close) return null;
                if (part.Count == 0 && _channel is null) continue;
                // The first byte of a message is its channel; the rest may come in many parts.
                var start = _channel is null && part.Count > 0 ? 1 : 0;
                var channel = _channel ?? _received[0];
                _channel = part.EndOfMessage ? null : channel;
                if (part.Count > start) return (channel, _received.AsMemory(start, part.Count - start));
            }
        }
        catch (WebSocketException)
        {
            return null;
        }
    }

    /// <summary>A text message can be decoded only as a whole, so its size is limited.</summary>
    private async Task<(byte Channel, ReadOnlyMemory<byte> Data)?> ReceiveTextAsync(CancellationToken cancellationToken)
    {
        var length = 0;
        while (length < _received.Length)
        {
            var part = await socket.ReceiveAsync(_received.AsMemory(length), cancellationToken);
            if (part.MessageType == WebSocketMessageType.Close) return null;
            length += part.Count;
            if (!part.EndOfMessage) continue;
            var bytes = _received.AsMemory(0, length);
            if (length == 0) continue;
            if (Base64.DecodeFromUtf8InPlace(bytes.Span[1..], out var decoded) != OperationStatus.Done) return null;
            return ((byte)(bytes.Span[0] - '0'), bytes.Slice(1, decoded));
        }
        return null;
    }

    private static byte[] FailureIn(ReadOnlyMemory<byte> status)
    {
        if (status.IsEmpty) return [];
        var verdict = ApiJson.Deserialize<ApiStatus>(status.Span);
        return verdict.StatusValue == "Success" ? [] : Encoding.UTF8.GetBytes(verdict.Message ?? "");
    }

    public async Task CloseAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (socket.State is WebSocketState.Open or WebSocketState.CloseReceived)
                await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, "", cancellationToken);
        }
        catch (WebSocketException)
        {
            // The peer was faster.
        }
    }

    public void Dispose() => _sending.Dispose();
}
