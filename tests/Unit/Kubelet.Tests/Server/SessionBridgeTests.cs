using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using MiniKube.Node.Kubelet.Server;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Kubelet.Tests.Server;

public sealed class SessionBridgeTests : IAsyncLifetime
{
    private static readonly SessionRequest Request = new(["true"], Stdin: true, Stdout: true, Stderr: false, Tty: false);

    private readonly TypingClient _client = new();
    private Socket _runtime = null!;
    private SpdyClient _spdy = null!;

    public async ValueTask InitializeAsync()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var connecting = SpdyClient.ConnectAsync(new Uri($"http://{listener.LocalEndpoint}/"), default);
        _runtime = await listener.AcceptSocketAsync();
        _runtime.NoDelay = true;
        await _runtime.SendAsync("HTTP/1.1 101 Switching Protocols\r\n\r\n"u8.ToArray());
        _spdy = await connecting;
    }

    public async ValueTask DisposeAsync()
    {
        await _spdy.DisposeAsync();
        _runtime.Dispose();
    }

    [Fact]
    public async Task The_exit_status_arrives_although_the_runtime_resets_the_connection()
    {
        var session = new SessionBridge(_client, _spdy, Request, SessionKind.Exec, () => { }).RunAsync(default);

        await _client.Typing.Task;
        await _runtime.SendAsync(SpdyFrame.Data(1, "exit 5"u8, fin: false));
        _runtime.Close(timeout: 0);
        await session;

        Assert.Equal("exit 5", _client.Status);
    }

    [Fact]
    public async Task A_session_whose_client_has_left_closes_its_input_and_lasts_until_the_runtime_ends_it()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var disconnected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await _client.CloseAsync(default);
        var session = new SessionBridge(_client, _spdy, Request, SessionKind.Exec, disconnected.SetResult).RunAsync(default);

        var (received, length) = (new byte[4096], 0);
        while (!received.AsSpan(0, length).EndsWith(SpdyFrame.Data(3, default, fin: true)))
            length += await _runtime.ReceiveAsync(received.AsMemory(length), patience.Token);
        await disconnected.Task.WaitAsync(patience.Token);

        // This is more than the buffers hold, so it can be sent only if the bridge keeps reading.
        _runtime.SendBufferSize = 4096;
        for (var i = 0; i < 16; i++) await _runtime.SendAsync(SpdyFrame.Data(5, new byte[32 * 1024], fin: false), patience.Token);

        Assert.False(session.IsCompleted);
        _runtime.Close(timeout: 0);
        await session.WaitAsync(patience.Token);
    }

    [Fact]
    public async Task Only_the_last_terminal_size_of_a_message_reaches_the_runtime()
    {
        _client.First = (ChannelSocket.Resize, """{"Width":1}{"Width":2}"""u8.ToArray());
        var session = new SessionBridge(_client, _spdy, Request with { Tty = true }, SessionKind.Exec, () => { }).RunAsync(default);

        await using var stream = new NetworkStream(_runtime);
        var (received, one) = ("", new byte[1]);
        while (!received.EndsWith("\"Width\":2", StringComparison.Ordinal))
        {
            await stream.ReadExactlyAsync(one);
            received += (char)one[0];
        }
        _runtime.Close(timeout: 0);
        await session;

        Assert.DoesNotContain("\"Width\":1", received, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_terminal_size_leaves_no_unobserved_exception()
    {
        var unobserved = new ConcurrentQueue<string>();
        void Note(object? sender, UnobservedTaskExceptionEventArgs e) => unobserved.Enqueue(e.Exception.ToString());
        TaskScheduler.UnobservedTaskException += Note;
        try
        {
            await Task.Run(SendInvalidSizeAsync);
            await Task.Yield(); // the stack of the session must be gone
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }
        finally
        {
            TaskScheduler.UnobservedTaskException -= Note;
        }
        Assert.DoesNotContain(unobserved, e => e.Contains(nameof(TerminalSizes), StringComparison.Ordinal));
    }

    private async Task SendInvalidSizeAsync()
    {
        _client.First = (ChannelSocket.Resize, """{"Width":"x"}"""u8.ToArray());
        await new SessionBridge(_client, _spdy, Request with { Tty = true }, SessionKind.Exec, () => _runtime.Close(timeout: 0))
            .RunAsync(default);
    }

    /// <summary>Sends input until the session is closed.</summary>
    private sealed class TypingClient : IClientChannels
    {
        private volatile bool _isClosed;

        public TaskCompletionSource Typing { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public (byte Channel, ReadOnlyMemory<byte> Data)? First { get; set; }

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
            (var message, First) = (First ?? (ChannelSocket.Stdin, new byte[1]), null);
            return _isClosed ? null : message;
        }

        public Task CloseAsync(CancellationToken cancellationToken)
        {
            _isClosed = true;
            return Task.CompletedTask;
        }
    }
}
