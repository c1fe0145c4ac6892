using System.Net;
using System.Net.Sockets;
using System.Text;
using MiniKube.Node.Kubelet.Server;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Kubelet.Tests;

public sealed class SessionBridgeTests
{
    [Fact]
    public async Task The_exit_status_arrives_although_the_runtime_resets_the_connection()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var connecting = SpdyClient.ConnectAsync(new Uri($"http://{listener.LocalEndpoint}/"), default);
        using var runtime = await listener.AcceptSocketAsync();
        runtime.NoDelay = true;
        await runtime.SendAsync("HTTP/1.1 101 Switching Protocols\r\n\r\n"u8.ToArray());
        await using var spdy = await connecting;
        var client = new TypingClient();
        var request = new SessionRequest(["true"], Stdin: true, Stdout: true, Stderr: false, Tty: false);
        var session = new SessionBridge(client, spdy, request).RunAsync(default);

        await client.Typing.Task;
        await runtime.SendAsync(SpdyFrame.Data(1, "exit 5"u8, fin: false));
        runtime.Close(timeout: 0);
        await session;

        Assert.Equal("exit 5", client.Status);
    }

    /// <summary>Sends input until the session is closed.</summary>
    private sealed class TypingClient : IClientChannels
    {
        private volatile bool _isClosed;

        public TaskCompletionSource Typing { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string? Status { get; private set; }

        public Task SendAsync(byte channel, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
        {
            if (channel == ChannelSocket.Error) Status = Encoding.UTF8.GetString(data.Span);
            return Task.CompletedTask;
        }

        public async Task<(byte Channel, ReadOnlyMemory<byte> Data)?> ReceiveAsync(CancellationToken cancellationToken)
        {
            Typing.TrySetResult();
            await Task.Yield();
            return _isClosed ? null : (ChannelSocket.Stdin, new byte[1]);
        }

        public Task CloseAsync(CancellationToken cancellationToken)
        {
            _isClosed = true;
            return Task.CompletedTask;
        }
    }
}
