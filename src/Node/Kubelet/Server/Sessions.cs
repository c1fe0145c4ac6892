using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Serves <c>/exec</c> and <c>/attach</c>: a WebSocket or SPDY on this side, the runtime's streaming server on the other. Both
/// ends are the kubelet's own, so no frame of a client ever reaches the runtime.</summary>
public sealed class Sessions(ContainerLookup lookup, IContainerRuntime runtime, TimeProvider time, ILogger log)
{
    public async Task ServeAsync(HttpContext http, SessionKind kind)
    {
        var ct = http.RequestAborted;
        var request = SessionRequest.Parse(http.Request.Query, kind);
        if (SpdyUpgrade.IsWanted(http))
        {
            await ServeSpdyAsync(http, request, kind, ct);
            return;
        }
        if (!WebSocketUpgrade.IsWanted(http)) throw new RequestException(400, "Upgrade request required");
        var protocol = ChannelProtocol.Choose(WebSocketUpgrade.Offers(http));
        using var webSocket = await WebSocketUpgrade.AcceptAsync(http, protocol.Name);
        using var socket = new ChannelSocket(webSocket, protocol);
        await RunAsync(http, socket, kind, () => BeginAsync(http, request, kind, ct), ct);
    }

    /// <summary>Serves <c>/run</c>: the command's output as the answer.</summary>
    public async Task RunOnceAsync(HttpContext http)
    {
        try
        {
            var (_, _, container) = await lookup.FindAsync(http, previous: false, http.RequestAborted);
            var command = http.Request.Query["cmd"].ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (command.Length == 0) throw new RequestException(400, "you must specify at least 1 command");
            var answer = await runtime.ExecSyncAsync(container.Id, command, TimeSpan.FromMinutes(1), http.RequestAborted);
            await http.Response.Body.WriteAsync(answer.Stdout.Memory, http.RequestAborted);
            await http.Response.Body.WriteAsync(answer.Stderr.Memory, http.RequestAborted);
        }
        catch (TimeoutException e)
        {
            throw new RequestException(500, e.Message);
        }
    }

    private Task<Uri> UrlAsync(SessionKind kind, string id, SessionRequest request, CancellationToken cancellationToken)
    {
        if (kind == SessionKind.Attach)
            return runtime.AttachAsync(
                new Cri.AttachRequest
                {
                    ContainerId = id,
                    Stdin = request.Stdin,
                    Stdout = request.Stdout,
                    Stderr = request.Stderr,
                    Tty = request.Tty,
                }, cancellationToken);
        var exec = new Cri.ExecRequest
        {
            ContainerId = id,
            Stdin = request.Stdin,
            Stdout = request.Stdout,
            Stderr = request.Stderr,
            Tty = request.Tty,
        };
        exec.Cmd.AddRange(request.Command);
        return runtime.ExecAsync(exec, cancellationToken);
    }

    /// <summary>Has the runtime prepare the session: where it waits, and with which of the streams asked for.</summary>
    private async Task<(Uri Url, SessionRequest Granted)> BeginAsync(HttpContext http, SessionRequest request, SessionKind kind,
        CancellationToken cancellationToken)
    {
        var (_, spec, container) = await lookup.FindAsync(http, previous: false, cancellationToken);
        if (container.State != Cri.ContainerState.ContainerRunning)
            throw new RequestException(400, $"container {spec.Name} is not running");
        if (kind == SessionKind.Attach)
            request = request with
            {
                Tty = spec.Tty == true,
                Stderr = request.Stderr && spec.Tty != true,
                Stdin = request.Stdin && spec.Stdin == true,
            };
        return (await UrlAsync(kind, container.Id, request, cancellationToken), request);
    }

    private async Task ServeSpdyAsync(HttpContext http, SessionRequest request, SessionKind kind, CancellationToken cancellationToken)
    {
        SpdyUpgrade.Require(http, SpdyClient.StreamProtocol);
        try
        {
            // What the runtime refuses is the answer to the request; it is only connected to once the client has shown that it speaks the
            // protocol.
            var begun = await BeginAsync(http, request, kind, cancellationToken);
            await using var stream = await SpdyUpgrade.AcceptAsync(http, SpdyClient.StreamProtocol);
            using var spdy = new SpdyServer(stream);
            var channels = new SpdyChannels(spdy);
            await channels.OpenAsync(request, time, cancellationToken);
            await RunAsync(http, channels, kind, () => Task.FromResult(begun), cancellationToken);
        }
        catch (Exception e) when (e is RuntimeException or IOException or System.Net.Sockets.SocketException or InvalidDataException)
        {
            log.SessionFailed(kind.ToString(), http.Request.Path, e.Message);
            throw new RequestException(500, e.Message);
        }
    }

    // Once the session is up, what goes wrong is told in it: a client shows that, where it would hide a refused handshake.
    private async Task RunAsync(HttpContext http, IClientChannels client, SessionKind kind,
        Func<Task<(Uri Url, SessionRequest Granted)>> begin, CancellationToken cancellationToken)
    {
        try
        {
            var (url, granted) = await begin();
            await using var spdy = await SpdyClient.ConnectAsync(url, cancellationToken);
            var stopping = http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
            await new SessionBridge(client, spdy, granted, kind, http.Abort) { Stopping = stopping }.RunAsync(cancellationToken);
        }
        catch (Exception e)
            when (e is RequestException or RuntimeException or IOException or System.Net.Sockets.SocketException or InvalidDataException)
        {
            log.SessionFailed(kind.ToString(), http.Request.Path, e.Message);
            await client.SendAsync(ChannelSocket.Error, SessionBridge.Failure(e.Message), cancellationToken);
        }
        await client.CloseAsync(cancellationToken);
    }
}
