using System.IO.Pipelines;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>A watch over a WebSocket, as browsers and some client libraries use it. This replaces the body of the response, and sends each
/// line that is written to it as one message.</summary>
internal sealed class WatchSocket : IAsyncDisposable
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _closed = new();
    private readonly Pipe _lines = new();
    private readonly HttpContext _http;
    private readonly WebSocket _socket;
    private readonly TimeProvider _time;
    private readonly Task _running;

    private WatchSocket(HttpContext http, WebSocket socket, TimeProvider time)
    {
        (_http, _socket, _time) = (http, socket, time);
        http.Response.Body = _lines.Writer.AsStream(leaveOpen: true);
        _running = Task.WhenAll(UntilClosedAsync(SendAsync), UntilClosedAsync(ReceiveAsync));
    }

    /// <summary>Cancelled when the client closes the socket or disconnects.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>As in Kubernetes, any subprotocol is accepted. Subprotocols that contain a token are never selected.</summary>
    public static async Task<WatchSocket> AcceptAsync(HttpContext http, TimeProvider time)
    {
        string protocol = WebSocketUpgrade.Offers(http).FirstOrDefault(o => !BearerTokenAuthenticator.IsToken(o) && IsPrintable(o)) ?? "";
        Task<WebSocket> accepting = WebSocketUpgrade.AcceptAsync(http, protocol, LogSocket.ReceivePause);
        await AdmittedRequest.WaitForClientAsync(http, accepting, time);
        return new WatchSocket(http, await accepting, time);

        static bool IsPrintable(string text) => !text.AsSpan().ContainsAnyExceptInRange('!', '~');
    }

    /// <summary>Sends the remaining lines, and waits a moment for the client to confirm the end.</summary>
    public async ValueTask DisposeAsync()
    {
        await _lines.Writer.CompleteAsync();
        await _running.WaitAsync(CloseTimeout, _time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_running.IsCompleted)
            _http.Abort(); // aborting the socket would not end a pending read
        await _running;
        _socket.Dispose();
        _closed.Dispose();
    }

    private async Task UntilClosedAsync(Func<Task> loop)
    {
        try
        {
            await loop();
        }
        catch (Exception e) when (e is IOException or WebSocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The client has disconnected, or has been too slow.
        }
        await _closed.CancelAsync();
    }

    private async Task SendAsync()
    {
        try
        {
            for (bool isLast = false; !isLast;)
            {
                ReadResult read = await _lines.Reader.ReadAsync(CancellationToken.None);
                foreach (ReadOnlyMemory<byte> part in read.Buffer)
                    await SendLinesAsync(part);
                _lines.Reader.AdvanceTo(read.Buffer.End);
                isLast = read.IsCompleted;
            }
            await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, "", CancellationToken.None);
        }
        finally
        {
            await _lines.Reader.CompleteAsync(); // otherwise the watch would wait for room
        }
    }

    /// <summary>A part may end in the middle of a line. The next one then continues its message.</summary>
    private async Task SendLinesAsync(ReadOnlyMemory<byte> part)
    {
        while (!part.IsEmpty)
        {
            int end = part.Span.IndexOf((byte)'\n');
            int length = end < 0 ? part.Length : end + 1;
            await _socket.SendAsync(part[..length], WebSocketMessageType.Text, endOfMessage: end >= 0, CancellationToken.None);
            part = part[length..];
        }
    }

    private async Task ReceiveAsync()
    {
        var buffer = new byte[1024];
        while ((await _socket.ReceiveAsync(buffer.AsMemory(), CancellationToken.None)).MessageType != WebSocketMessageType.Close)
        {
            // The message is discarded.
        }
    }
}
