using System.Net.WebSockets;
using System.Text.Json.Nodes;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Carries one exec or attach session: input and window sizes to the runtime, output and the verdict to the client.</summary>
/// <param name="disconnect">Closes the connection of the client.</param>
public sealed class SessionBridge(IClientChannels client, SpdyClient spdy, SessionRequest request, SessionKind kind, Action disconnect)
{
    /// <summary>The output of an abandoned command is read with a pause after this many bytes, so that an endless one costs little. An
    /// attach is not slowed, because that would slow the container.</summary>
    private const int BytesBetweenPauses = 64 * 1024, LeastBytesOfFrame = 256;

    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AbandonedPause = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<uint, byte> _channels = [];
    private readonly TerminalSizes _sizes = new();
    private uint? _stdin;
    private uint? _resize;
    private volatile bool _isAbandoned;

    /// <summary>Cancelled when the kubelet stops.</summary>
    public CancellationToken Stopping { get; init; }

    /// <summary>Runs until the runtime ends the session, even if the client leaves earlier. containerd keeps its memory and files until
    /// then, so the session must still count toward the limits. Closing the connection could also block the container's output.</summary>
    /// <param name="cancellationToken">Cancelled when the client is gone.</param>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await OpenAsync();
        using var hangUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, Stopping);
        // An empty message tells the client that the session is up.
        await TrySendAsync(request.Stdout ? ChannelSocket.Stdout : request.Stderr ? ChannelSocket.Stderr : ChannelSocket.Error,
            default, hangUp.Token);
        // A write that is cancelled earlier would leave half a frame in the connection to the runtime.
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(Stopping);
        var input = FeedAsync(hangUp.Token, ended.Token);
        var output = DrainAsync(hangUp.Token);
        if (await Task.WhenAny(input, output) == input)
        {
            await input.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // invalid input counts as a hang-up
            input = AbandonAsync(hangUp, ended.Token);
        }
        try
        {
            await output;
            // Cancelling a read would tear the connection down before all is sent: the client's own close ends it.
            if (!_isAbandoned) await client.CloseAsync(hangUp.Token);
        }
        finally
        {
            hangUp.CancelAfter(CloseTimeout);
            ended.CancelAfter(CloseTimeout);
            await input.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>A verdict for the error channel: the session itself failed.</summary>
    public static byte[] Failure(string message) => System.Text.Encoding.UTF8.GetBytes(new JsonObject
    {
        ["metadata"] = new JsonObject(),
        ["status"] = "Failure",
        ["message"] = message,
        ["reason"] = "InternalError",
        ["details"] = new JsonObject { ["causes"] = new JsonArray(new JsonObject { ["message"] = message }) },
        ["code"] = 500,
    }.ToJsonString());

    private async Task OpenAsync()
    {
        _channels[await spdy.OpenAsync("error", Stopping)] = ChannelSocket.Error;
        if (request.Stdin) _stdin = await spdy.OpenAsync("stdin", Stopping);
        if (request.Stdout) _channels[await spdy.OpenAsync("stdout", Stopping)] = ChannelSocket.Stdout;
        if (request.Stderr) _channels[await spdy.OpenAsync("stderr", Stopping)] = ChannelSocket.Stderr;
        if (request.Tty) _resize = await spdy.OpenAsync("resize", Stopping);
    }

    /// <summary>Confirms the client's close, and closes the input, which ends most interactive commands.</summary>
    private async Task AbandonAsync(CancellationTokenSource hangUp, CancellationToken ended)
    {
        _isAbandoned = true;
        hangUp.CancelAfter(CloseTimeout);
        var closed = _stdin is { } id ? PassOnAsync(id, default, fin: true, ended) : Task.CompletedTask;
        await client.CloseAsync(hangUp.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(AbandonedPause, hangUp.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        disconnect();
        await closed;
    }

    private async Task TrySendAsync(byte channel, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        try
        {
            if (!_isAbandoned) await client.SendAsync(channel, data, cancellationToken);
        }
        catch (Exception e) when (e is IOException or WebSocketException or OperationCanceledException or ObjectDisposedException)
        {
            _isAbandoned = true;
            disconnect();
        }
    }

    private async Task FeedAsync(CancellationToken hangUp, CancellationToken cancellationToken)
    {
        while (await client.ReceiveAsync(hangUp) is var (channel, data))
        {
            switch (channel)
            {
                case ChannelSocket.Stdin when _stdin is { } id: await PassOnAsync(id, data, fin: false, cancellationToken); break;
                case ChannelSocket.Resize when _resize is { } id:
                    // A message can hold thousands of sizes, and only the last one matters.
                    if (_sizes.ReadLast(data.Span) is { } size) await PassOnAsync(id, size, fin: false, cancellationToken);
                    break;
                case ChannelSocket.Close when data.Length > 0 && data.Span[0] == ChannelSocket.Stdin && _stdin is { } id:
                    await PassOnAsync(id, default, fin: true, cancellationToken);
                    _stdin = null;
                    break;
            }
        }
    }

    private async Task PassOnAsync(uint stream, ReadOnlyMemory<byte> data, bool fin, CancellationToken cancellationToken)
    {
        try
        {
            await spdy.SendAsync(stream, data, fin, cancellationToken);
        }
        catch (IOException)
        {
            (_stdin, _resize) = (null, null); // the command has ended, but its output may still be on the way
        }
    }

    /// <summary>A runtime that has not read all input resets the connection instead of closing it.</summary>
    private async Task<SpdyFrame?> NextFrameAsync()
    {
        try
        {
            return await spdy.ReceiveAsync(Stopping);
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            return null;
        }
    }

    // The verdict comes last, and once all streams have ended there is nothing more to wait for.
    private async Task DrainAsync(CancellationToken hangUp)
    {
        var (open, discarded) = (_channels.Keys.ToHashSet(), 0);
        using var verdict = new MemoryStream();
        while (open.Count > 0 && await NextFrameAsync() is { } frame)
        {
            if (_channels.TryGetValue(frame.StreamId, out var channel) && frame.Payload.Length > 0)
            {
                if (channel == ChannelSocket.Error) verdict.Write(frame.Payload.Span);
                else await TrySendAsync(channel, frame.Payload, hangUp);
            }
            if (_isAbandoned && kind == SessionKind.Exec) discarded += Math.Max(frame.Payload.Length, LeastBytesOfFrame);
            for (; discarded >= BytesBetweenPauses; discarded -= BytesBetweenPauses) await Task.Delay(AbandonedPause, Stopping);
            if (frame.Fin) open.Remove(frame.StreamId);
        }
        await TrySendAsync(ChannelSocket.Error,
            verdict.Length > 0 ? verdict.ToArray() : Failure("the container runtime ended the session"), hangUp);
    }
}
