using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>Serves the lookups and connections of a program that has its own network. The cluster's host says where each of them leads.
/// The host's <c>OutgoingCalls</c> describes the protocol.</summary>
internal sealed class CallRelay : IAsyncDisposable
{
    private const int MaxRequest = 2048;

    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly CancellationTokenSource _end = new();
    private readonly FailedLookups _lookups = new();
    private readonly PodSession _session;
    private readonly Action<FailedCall> _failed;
    private readonly Task _accepting;

    /// <param name="failed">Is called before the program learns of the failure.</param>
    public CallRelay(string socket, PodSession session, Action<FailedCall> failed)
    {
        (_session, _failed) = (session, failed);
        _listener.Bind(new UnixDomainSocketEndPoint(socket));
        _listener.Listen();
        _accepting = AcceptAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await _accepting.ConfigureAwait(false);
        _listener.Dispose();
        _end.Dispose();
    }

    /// <summary>Reads byte by byte, because the program's data follows.</summary>
    private static async Task<string> ReadLineAsync(NetworkStream client, CancellationToken cancellationToken)
    {
        var line = new byte[MaxRequest];
        for (var length = 0; length < MaxRequest; length++)
        {
            await client.ReadExactlyAsync(line.AsMemory(length, 1), cancellationToken).ConfigureAwait(false);
            if (line[length] == '\n') return Encoding.ASCII.GetString(line, 0, length);
        }

        return "";
    }

    /// <summary>Passes on the end of the data too. After an error, it also ends the other direction.</summary>
    private static async Task CopyAsync(NetworkStream from, NetworkStream to, CancellationToken cancellationToken)
    {
        var copying = from.CopyToAsync(to, cancellationToken);
        await copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        to.Socket.Shutdown(copying.IsCompletedSuccessfully ? SocketShutdown.Send : SocketShutdown.Both);
    }

    private async Task AcceptAsync()
    {
        List<Task> calls = [];
        while (!_end.IsCancellationRequested)
        {
            var next = _listener.AcceptAsync(_end.Token).AsTask();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            calls.RemoveAll(call => call.IsCompleted);
            if (next.IsCompletedSuccessfully) calls.Add(ServeAsync(await next.ConfigureAwait(false), _end.Token));
        }

        // After any error, the program sees a connection that is refused or closed.
        await Task.WhenAll(calls).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ServeAsync(Socket socket, CancellationToken cancellationToken)
    {
        await using var client = new NetworkStream(socket, ownsSocket: true);
        switch ((await ReadLineAsync(client, cancellationToken).ConfigureAwait(false)).Split(' '))
        {
            case ["lookup", var name]:
                await LookUpAsync(client, Uri.UnescapeDataString(name), cancellationToken).ConfigureAwait(false);
                break;
            case ["connect", var address, var port]:
                await ConnectAsync(client, address, int.Parse(port, CultureInfo.InvariantCulture), cancellationToken).ConfigureAwait(false);
                break;
        }
    }

    private async Task LookUpAsync(NetworkStream client, string name, CancellationToken cancellationToken)
    {
        var result = await _session.RouteAsync(new CallRequest(name), cancellationToken).ConfigureAwait(false);
        if (result.Addresses is null && _lookups.Add(name, result.Called) is { } failure) _failed(failure);
        var line = string.Join(' ', result.Addresses ?? []);
        await client.WriteAsync(Encoding.ASCII.GetBytes($"{line}\n"), cancellationToken).ConfigureAwait(false);
    }

    private async Task ConnectAsync(NetworkStream client, string address, int port, CancellationToken cancellationToken)
    {
        var request = new CallRequest(Address: address, Port: port);
        var route = await _session.RouteAsync(request, cancellationToken).ConfigureAwait(false);
        var localPort = route.Port;
        await using var server = localPort is not { } number ? null : await (route.Socket is { } socket
            ? NamespaceSandbox.ConnectAsync(socket, number, cancellationToken)
            : Ports.ConnectAsync(new IPEndPoint(IPAddress.Loopback, number), cancellationToken)).ConfigureAwait(false);
        if (server is not NetworkStream connected)
        {
            if (route.Called is { } called) _failed(new(called, port, localPort));
            else if (localPort is null) _failed(new(address, port) { IsOutside = true });
            return;
        }

        if (connected.Socket.AddressFamily != AddressFamily.Unix) connected.Socket.NoDelay = true;
        await client.WriteAsync("\n"u8.ToArray(), cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(CopyAsync(client, connected, cancellationToken), CopyAsync(connected, client, cancellationToken))
            .ConfigureAwait(false);
    }
}

/// <param name="Called">Such as <c>service/db</c>.</param>
/// <param name="Port">Null for a lookup.</param>
/// <param name="LocalPort">The port of the answer that should have taken the call, or null if there is no such answer.</param>
internal sealed record FailedCall(string Called, int? Port = null, int? LocalPort = null)
{
    /// <summary>Whether it names a host or an address outside the cluster, for which no answer can be given.</summary>
    public bool IsOutside { get; init; }
}
