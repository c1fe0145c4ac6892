using System.Net;
using System.Net.Sockets;

namespace MiniKube.Integration.Tests.Parts;

/// <summary>Forwards TCP connections to a server, and can lose a request or its response.</summary>
public sealed class LossyRelay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, Ports.Take());
    private readonly CancellationTokenSource _stop = new();
    private readonly Uri _server;
    private readonly Task _accepting;
    private Loss? _next;

    public LossyRelay(string server)
    {
        _server = new Uri(server);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public string Address => $"http://{_listener.LocalEndpoint}";

    /// <summary>From the next request that contains the text, its connection passes on no more responses. It is closed when
    /// <paramref name="meanwhile"/> has ended.</summary>
    /// <param name="isDelivered">Whether the server gets the request.</param>
    public Task LoseAsync(ReadOnlySpan<byte> text, bool isDelivered, Func<Task> meanwhile)
    {
        var loss = _next = new Loss(text.ToArray(), isDelivered, meanwhile);
        return loss.Done.Task.Unwrap();
    }

    /// <summary>Closes the client's connection at the next request that contains the text. The server gets that request only when
    /// <paramref name="meanwhile"/> has ended, as if it had been paused. The task ends when the server has responded.</summary>
    public Task DelayAsync(ReadOnlySpan<byte> text, Func<Task> meanwhile)
    {
        var loss = _next = new Loss(text.ToArray(), IsDelivered: false, meanwhile) { IsDelayed = true };
        return loss.Done.Task.Unwrap();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true) connections.Add(ForwardAsync(await _listener.AcceptTcpClientAsync(_stop.Token)));
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ForwardAsync(TcpClient client)
    {
        using var accepted = client;
        using var server = new TcpClient();
        using var losing = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        await server.ConnectAsync(_server.Host, _server.Port, _stop.Token);
        var responses = server.GetStream().CopyToAsync(client.GetStream(), losing.Token);
        var buffer = new byte[64 * 1024];
        while (await client.GetStream().ReadAsync(buffer, _stop.Token) is > 0 and var length)
        {
            var loss = _next is { } next && buffer.AsSpan(0, length).IndexOf(next.Text) >= 0 ? Interlocked.Exchange(ref _next, null) : null;
            if (loss is not null)
            {
                await losing.CancelAsync();
                await responses.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (loss is { IsDelayed: true })
            {
                client.Close();
                var delivery = DeliverLateAsync(server.GetStream(), buffer.AsMemory(0, length), loss.Meanwhile);
                loss.Done.SetResult(delivery);
                await delivery.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return;
            }

            if (loss is not { IsDelivered: false }) await server.GetStream().WriteAsync(buffer.AsMemory(0, length), _stop.Token);
            if (loss is null) continue;
            var rest = loss.IsDelivered ? client.GetStream().CopyToAsync(server.GetStream(), _stop.Token) : Task.CompletedTask;
            var meanwhile = loss.Meanwhile();
            await meanwhile.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            loss.Done.SetResult(meanwhile);
            client.Close();
            await rest.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }
    }

    private async Task DeliverLateAsync(NetworkStream server, ReadOnlyMemory<byte> request, Func<Task> meanwhile)
    {
        await meanwhile();
        await server.WriteAsync(request, _stop.Token);
        // The response is the first HEADERS frame. Open watches only get DATA frames.
        for (var header = new byte[9]; header[3] != 1;)
        {
            await server.ReadExactlyAsync(header, _stop.Token);
            await server.ReadExactlyAsync(new byte[(header[0] << 16) | (header[1] << 8) | header[2]], _stop.Token);
        }
    }

    private sealed record Loss(byte[] Text, bool IsDelivered, Func<Task> Meanwhile)
    {
        public bool IsDelayed { get; init; }

        public TaskCompletionSource<Task> Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
