using System.Globalization;
using System.Net.Sockets;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Serves <c>/portForward</c>: by SPDY, by SPDY inside a WebSocket, or by a plain WebSocket, where for the n-th port channel 2n
/// carries data and channel 2n+1 an error.</summary>
public sealed class PortForwarding(ContainerLookup lookup)
{
    private const string SpdyProtocol = "portforward.k8s.io";
    private const int BufferSize = 32 * 1024;

    // Each takes two of the 256 channels.
    private const int MaxPorts = 127;

    public async Task ServeAsync(HttpContext http)
    {
        var ct = http.RequestAborted;
        var pod = lookup.DialerFor(http);
        await pod.FindAsync(ct);
        if (SpdyUpgrade.IsWanted(http))
        {
            if (!SpdyUpgrade.Offers(http).Contains(SpdyProtocol))
                throw new RequestException(403, $"unable to negotiate protocol: the server supports {SpdyProtocol}");
            await using var connection = await SpdyUpgrade.AcceptAsync(http, SpdyProtocol);
            await TunnelAsync(connection, pod, ct);
            return;
        }
        if (!WebSocketUpgrade.IsWanted(http)) throw new RequestException(400, "Upgrade request required");
        if (WebSocketUpgrade.Offers(http).Contains(PortForwardTunnel.Protocol))
        {
            using var inner = await WebSocketUpgrade.AcceptAsync(http, PortForwardTunnel.Protocol);
            await using var messages = WebSocketStream.Create(inner, WebSocketMessageType.Binary, TimeSpan.FromSeconds(1));
            await TunnelAsync(messages, pod, ct);
            return;
        }
        var ports = Ports(http);
        var protocol = ChannelProtocol.Choose(WebSocketUpgrade.Offers(http));
        using var webSocket = await WebSocketUpgrade.AcceptAsync(http, protocol.Name);
        // The errors of ports are plain text in every version.
        using var socket = new ChannelSocket(webSocket, protocol with { HasStatus = true });
        await ForwardAsync(socket, pod, ports, ct);
        await socket.CloseAsync(ct);
    }

    private static async Task TunnelAsync(Stream stream, PodDialer pod, CancellationToken cancellationToken)
    {
        using var spdy = new SpdyServer(stream);
        using var tunnel = new PortForwardTunnel(spdy, pod);
        try
        {
            await tunnel.RunAsync(cancellationToken);
        }
        catch (Exception e) when (e is IOException or WebSocketException or InvalidDataException)
        {
            // The client hung up, or spoke nonsense: either way there is nobody to tell.
        }
    }

    private static IReadOnlyList<int> Ports(HttpContext http)
    {
        var texts = http.Request.Query["port"].Concat(http.Request.Query["ports"])
            .SelectMany(t => (t ?? "").Split(','))
            .Where(t => t.Length > 0)
            .ToArray();
        if (texts.Length == 0) throw new RequestException(400, "query parameter \"port\" is required");
        if (texts.Length > MaxPorts) throw new RequestException(400, $"more than {MaxPorts} ports");
        return [.. texts.Select(
            t => int.TryParse(t, CultureInfo.InvariantCulture, out var port) && port is > 0 and < 65536
                ? port
                : throw new RequestException(400, $"unable to parse \"{t}\" as a port"))];
    }

    private static async Task ForwardAsync(ChannelSocket socket, PodDialer pod, IReadOnlyList<int> ports,
        CancellationToken cancellationToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var clients = new TcpClient?[ports.Count];
        var pumps = new List<Task>();
        try
        {
            for (var i = 0; i < ports.Count; i++)
            {
                await socket.SendAsync((byte)(2 * i), Port(ports[i]), cancellationToken);
                await socket.SendAsync((byte)(2 * i + 1), Port(ports[i]), cancellationToken);
                clients[i] = await DialAsync(socket, i, pod, ports[i], cancellationToken);
                if (clients[i] is { } client) pumps.Add(PumpAsync(socket, (byte)(2 * i), client, done.Token));
            }
            while (await socket.ReceiveAsync(cancellationToken) is var (channel, data))
            {
                if (channel % 2 == 0 && channel / 2 < clients.Length && clients[channel / 2] is { } client && data.Length > 0)
                    await client.GetStream().WriteAsync(data, cancellationToken);
            }
        }
        catch (IOException)
        {
            // The pod closed the connection; the client sees the end of the stream.
        }
        finally
        {
            await done.CancelAsync();
            foreach (var client in clients) client?.Dispose();
            await Task.WhenAll(pumps).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static byte[] Port(int port) => [(byte)port, (byte)(port >> 8)];

    private static async Task<TcpClient?> DialAsync(ChannelSocket socket, int index, PodDialer pod, int port,
        CancellationToken cancellationToken)
    {
        try
        {
            return await pod.DialAsync(port, cancellationToken);
        }
        catch (RequestException e)
        {
            await socket.SendAsync((byte)(2 * index + 1), System.Text.Encoding.UTF8.GetBytes(e.Message), cancellationToken);
            return null;
        }
    }

    private static async Task PumpAsync(ChannelSocket socket, byte channel, TcpClient client, CancellationToken cancellationToken)
    {
        var buffer = new byte[BufferSize];
        while (await client.GetStream().ReadAsync(buffer, cancellationToken) is var length and > 0)
            await socket.SendAsync(channel, buffer.AsMemory(0, length), cancellationToken);
        await socket.CloseAsync(cancellationToken);
    }
}
