using System.Text.Json.Nodes;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Carries one exec or attach session: input and window sizes to the runtime, output and the verdict to the client.</summary>
public sealed class SessionBridge(IClientChannels client, SpdyClient spdy, SessionRequest request)
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(3);
    private readonly Dictionary<uint, byte> _channels = [];
    private readonly TerminalSizes _sizes = new();
    private uint? _stdin;
    private uint? _resize;

    /// <summary>Runs until the command has ended, or the client is gone.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await OpenAsync(cancellationToken);
        // An empty message tells the client that the session is up.
        await client.SendAsync(request.Stdout ? ChannelSocket.Stdout : request.Stderr ? ChannelSocket.Stderr : ChannelSocket.Error,
            default, cancellationToken);
        using var hangUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var input = FeedAsync(hangUp.Token);
        var output = DrainAsync(hangUp.Token);
        if (await Task.WhenAny(input, output) == output)
        {
            await output;
            // Cancelling a read would tear the connection down before all is sent: the client's own close ends it.
            await client.CloseAsync(cancellationToken);
            hangUp.CancelAfter(CloseTimeout);
            await input.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }
        await hangUp.CancelAsync();
        await output.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await input;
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

    private async Task OpenAsync(CancellationToken cancellationToken)
    {
        _channels[await spdy.OpenAsync("error", cancellationToken)] = ChannelSocket.Error;
        if (request.Stdin) _stdin = await spdy.OpenAsync("stdin", cancellationToken);
        if (request.Stdout) _channels[await spdy.OpenAsync("stdout", cancellationToken)] = ChannelSocket.Stdout;
        if (request.Stderr) _channels[await spdy.OpenAsync("stderr", cancellationToken)] = ChannelSocket.Stderr;
        if (request.Tty) _resize = await spdy.OpenAsync("resize", cancellationToken);
    }

    private async Task FeedAsync(CancellationToken cancellationToken)
    {
        while (await client.ReceiveAsync(cancellationToken) is var (channel, data))
        {
            switch (channel)
            {
                case ChannelSocket.Stdin when _stdin is { } id: await PassOnAsync(id, data, fin: false, cancellationToken); break;
                case ChannelSocket.Resize when _resize is { } id:
                    foreach (var size in _sizes.Read(data.Span)) await PassOnAsync(id, size, fin: false, cancellationToken);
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
    private async Task<SpdyFrame?> NextFrameAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await spdy.ReceiveAsync(cancellationToken);
        }
        catch (IOException)
        {
            return null;
        }
    }

    // The verdict comes last, and once all streams have ended there is nothing more to wait for.
    private async Task DrainAsync(CancellationToken cancellationToken)
    {
        var open = _channels.Keys.ToHashSet();
        using var verdict = new MemoryStream();
        while (open.Count > 0 && await NextFrameAsync(cancellationToken) is { } frame)
        {
            if (_channels.TryGetValue(frame.StreamId, out var channel) && frame.Payload.Length > 0)
            {
                if (channel == ChannelSocket.Error) verdict.Write(frame.Payload.Span);
                else await client.SendAsync(channel, frame.Payload, cancellationToken);
            }
            if (frame.Fin) open.Remove(frame.StreamId);
        }
        await client.SendAsync(ChannelSocket.Error,
            verdict.Length > 0 ? verdict.ToArray() : Failure("the container runtime ended the session"), cancellationToken);
    }
}
