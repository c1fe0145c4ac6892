using System.Globalization;
using System.Net.WebSockets;
using System.Runtime.InteropServices;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>A command in a container over a WebSocket (<c>v5.channel.k8s.io</c>): the first byte of each message names its channel,
/// 0 input, 1 output, 2 error output, 3 the final Status, 4 terminal size, 255 closes a channel.</summary>
public static class RemoteCommand
{
    private const byte Input = 0;
    private const byte Output = 1;
    private const byte ErrorOutput = 2;
    private const byte Outcome = 3;
    private const byte Resize = 4;
    private const byte Close = 255;

    /// <summary>Runs it with this process's standard streams and returns its exit code.</summary>
    /// <param name="terminal">The command has a terminal, of the size of this process's.</param>
    /// <param name="raw">Ended together with the command.</param>
    public static async Task<int> RunAsync(ApiSession session, string path, bool stdin, bool terminal, RawTerminal? raw,
        CancellationToken cancellationToken)
    {
        using var socket = await ConnectAsync(session, path, cancellationToken);
        using var input = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var turn = new SemaphoreSlim(1); // a WebSocket takes one message at a time
        if (terminal) await ResizeAsync(socket, turn, cancellationToken);
        using var resized = terminal
            ? PosixSignalRegistration.Create(PosixSignal.SIGWINCH,
                signal => signal.Cancel = !TryResizeAsync(socket, turn, input.Token).IsFaulted)
            : null;
        var sending = stdin ? SendInputAsync(socket, turn, input.Token) : Task.CompletedTask;
        var status = await ReceiveAsync(socket, cancellationToken);
        await input.CancelAsync();
        // A read of a terminal cannot be cancelled; the process ends without it.
        await Task.WhenAny(sending, Task.Delay(TimeSpan.FromMilliseconds(50), cancellationToken));
        raw?.Dispose(); // what is said now is for the user's own terminal
        return ExitCode(status);
    }

    /// <summary>.NET discards the body of a refused handshake, so the reason is read from the same request without the upgrade, which
    /// cannot start a command.</summary>
    private static async Task<WebSocket> ConnectAsync(ApiSession session, string path, CancellationToken cancellationToken)
    {
        try
        {
            return await session.Client.Raw.ConnectWebSocketAsync(path, ["v5.channel.k8s.io", "v4.channel.k8s.io"], cancellationToken);
        }
        catch (StatusException e) when (e.Reason == StatusReason.BadRequest)
        {
            (await session.Client.Raw.SendAsync(HttpMethod.Get, path, default, null, null, cancellationToken)).EnsureSuccess();
            throw;
        }
    }

    private static async Task SendInputAsync(WebSocket socket, SemaphoreSlim turn, CancellationToken cancellationToken)
    {
        var buffer = new byte[8192];
        await using var standard = RawTerminal.OpenInput();
        try
        {
            while (await standard.ReadAsync(buffer.AsMemory(1), cancellationToken) is var read and > 0)
            {
                buffer[0] = Input;
                await SendAsync(socket, turn, buffer.AsMemory(0, read + 1), cancellationToken);
            }

            if (socket.SubProtocol == "v5.channel.k8s.io") await SendAsync(socket, turn, new byte[] { Close, Input }, cancellationToken);
        }
        catch (Exception e) when (e is OperationCanceledException or WebSocketException or ObjectDisposedException)
        {
            // the command has ended
        }
    }

    private static async Task<Status?> ReceiveAsync(WebSocket socket, CancellationToken cancellationToken)
    {
        var buffer = new byte[64 * 1024];
        await using var error = Console.OpenStandardError();
        using var message = new MemoryStream();
        Status? status = null;
        while (socket.State == WebSocketState.Open)
        {
            var part = await socket.ReceiveAsync(buffer.AsMemory(), cancellationToken);
            if (part.MessageType == WebSocketMessageType.Close) break;
            message.Write(buffer, 0, part.Count);
            if (!part.EndOfMessage || message.Length == 0) continue;
            var bytes = message.GetBuffer().AsMemory(0, (int)message.Length);
            switch (bytes.Span[0])
            {
                case Output:
                    await StandardOutput.WriteAsync(bytes[1..], cancellationToken);
                    break;
                case ErrorOutput:
                    await error.WriteAsync(bytes[1..], cancellationToken);
                    break;
                case Outcome:
                    status = ApiJson.Deserialize<Status>(bytes[1..].Span);
                    break;
            }

            message.SetLength(0);
        }

        return status;
    }

    private static async Task SendAsync(WebSocket socket, SemaphoreSlim turn, ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken)
    {
        await turn.WaitAsync(cancellationToken);
        try
        {
            await socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, cancellationToken);
        }
        finally
        {
            turn.Release();
        }
    }

    private static async Task TryResizeAsync(WebSocket socket, SemaphoreSlim turn, CancellationToken cancellationToken)
    {
        try
        {
            await ResizeAsync(socket, turn, cancellationToken);
        }
        catch (Exception e) when (e is OperationCanceledException or WebSocketException or ObjectDisposedException)
        {
            // the command has ended
        }
    }

    private static Task ResizeAsync(WebSocket socket, SemaphoreSlim turn, CancellationToken cancellationToken)
    {
        var (width, height) = RawTerminal.Size();
        var size = System.Text.Encoding.UTF8.GetBytes($"{{\"Width\":{width},\"Height\":{height}}}");
        return SendAsync(socket, turn, new ReadOnlyMemory<byte>([Resize, .. size]), cancellationToken);
    }

    private static int ExitCode(Status? status)
    {
        if (status is null || status.StatusValue == "Success") return 0;
        var cause = status.Details?.Causes?.FirstOrDefault(c => c.Reason == "ExitCode");
        if (int.TryParse(cause?.Message, CultureInfo.InvariantCulture, out var code))
        {
            Console.Error.WriteLine($"command terminated with exit code {code}");
            return code;
        }

        throw new CommandException(status.Message ?? "the command failed");
    }
}
