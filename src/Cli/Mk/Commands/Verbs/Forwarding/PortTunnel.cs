using System.Buffers.Binary;
using System.IO.Compression;
using System.Net.Sockets;
using System.Text;

namespace MiniKube.Cli.Mk.Commands.Verbs.Forwarding;

/// <summary>Carries one TCP connection to a port of a pod, as two streams of SPDY/3.1: one for an error and one for the data. Unlike the
/// plain WebSocket protocol of the kubelet, SPDY can close one direction of a connection.</summary>
/// <param name="tunnel">A new connection to the subresource <c>portforward</c>.</param>
internal sealed class PortTunnel(Stream tunnel, Socket client, int port)
{
    public const string Protocol = "portforward.k8s.io";

    // The first word of a frame is the id of a stream for data, and otherwise the version and the type of a control frame.
    private const uint ErrorStream = 1;
    private const uint DataStream = 3;
    private const uint SynStream = 0x8003_0001;
    private const uint SynReply = 0x8003_0002;
    private const uint ResetStream = 0x8003_0003;

    // The second word has the length of the rest, and this flag for the last frame of a stream.
    private const uint Fin = 0x0100_0000;
    private const int HeaderSize = 8;
    private const int BufferSize = 32 * 1024;

    private volatile bool _clientHasFailed;

    /// <summary>Returns when the pod has closed the connection, or the client has reset it.</summary>
    /// <returns>The error that the node has reported, if any.</returns>
    public async Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await tunnel.WriteAsync(OpeningFrames(), cancellationToken);
        var sending = Task.CompletedTask;
        var error = new StringBuilder();
        HashSet<uint> open = [ErrorStream, DataStream];
        try
        {
            while (open.Count > 0)
            {
                var (kind, isLast, payload) = await ReadAsync(done.Token);
                var stream = kind is SynReply or ResetStream && payload.Length >= 4 ? BinaryPrimitives.ReadUInt32BigEndian(payload) : kind;
                if (kind == SynReply && stream == DataStream) sending = SendAsync(done); // earlier data would be dropped
                if (kind == ErrorStream) error.Append(Encoding.UTF8.GetString(payload));
                if (kind == DataStream && !await TryDeliverAsync(payload, isLast, done.Token)) return null;
                if (isLast || kind == ResetStream) open.Remove(stream);
            }

            return error.Length > 0 ? error.ToString() : null;
        }
        catch (Exception e) when (_clientHasFailed && e is OperationCanceledException or IOException)
        {
            return null;
        }
        finally
        {
            await done.CancelAsync();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The headers of all streams are parts of one compressed stream.</summary>
    private byte[] OpeningFrames()
    {
        List<byte> frames = [];
        using var compressed = new MemoryStream();
        using var compressor = new ZLibStream(compressed, CompressionLevel.NoCompression);
        foreach (var (stream, type) in new[] { (ErrorStream, "error"), (DataStream, "data") })
        {
            string[] texts = ["streamtype", type, "port", $"{port}", "requestid", "0"];
            compressor.Write(
                [.. Word((uint)texts.Length / 2), .. texts.SelectMany(t => Word((uint)t.Length).Concat(Encoding.ASCII.GetBytes(t)))]);
            compressor.Flush();
            byte[] payload = [.. Word(stream), .. Word(0), 0, 0, .. compressed.ToArray()]; // no associated stream, priority or slot
            frames.AddRange([.. Word(SynStream), .. Word((uint)payload.Length), .. payload]);
            compressed.SetLength(0);
        }

        return [.. frames];
    }

    private async Task<(uint Kind, bool IsLast, byte[] Payload)> ReadAsync(CancellationToken cancellationToken)
    {
        var header = new byte[HeaderSize];
        await tunnel.ReadExactlyAsync(header, cancellationToken);
        var flagsAndLength = BinaryPrimitives.ReadUInt32BigEndian(header.AsSpan(4));
        var payload = new byte[flagsAndLength & (Fin - 1)];
        await tunnel.ReadExactlyAsync(payload, cancellationToken);
        return (BinaryPrimitives.ReadUInt32BigEndian(header), (flagsAndLength & Fin) != 0, payload);
    }

    private async Task<bool> TryDeliverAsync(byte[] data, bool isLast, CancellationToken cancellationToken)
    {
        try
        {
            for (var sent = 0; sent < data.Length;) sent += await client.SendAsync(data.AsMemory(sent), cancellationToken);
            if (isLast) client.Shutdown(SocketShutdown.Send);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task SendAsync(CancellationTokenSource done)
    {
        var frame = new byte[HeaderSize + BufferSize];
        Word(DataStream).CopyTo(frame, 0);
        try
        {
            int length;
            do
            {
                length = await client.ReceiveAsync(frame.AsMemory(HeaderSize), done.Token);
                BinaryPrimitives.WriteUInt32BigEndian(frame.AsSpan(4), length == 0 ? Fin : (uint)length);
                await tunnel.WriteAsync(frame.AsMemory(0, HeaderSize + length), done.Token);
            }
            while (length > 0);
        }
        catch (SocketException)
        {
            _clientHasFailed = true;
            await done.CancelAsync();
        }
    }

    private static byte[] Word(uint value) => [(byte)(value >> 24), (byte)(value >> 16), (byte)(value >> 8), (byte)value];
}
