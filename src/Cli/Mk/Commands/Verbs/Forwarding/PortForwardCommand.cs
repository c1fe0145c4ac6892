using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Commands.Verbs.Forwarding;

/// <summary><c>mk port-forward TYPE/NAME [LOCAL:]PORT...</c>. Runs until Ctrl+C, or until a connection to the pod fails.</summary>
internal sealed class PortForwardCommand
{
    private readonly Argument<string[]> _words = Words.Argument("POD", "POD or TYPE/NAME, then [LOCAL_PORT:]REMOTE_PORT...");
    private readonly Option<string[]> _addresses = new("--address")
    {
        Description = "IP addresses to listen on, separated by commas",
        DefaultValueFactory = _ => ["localhost"],
    };

    private readonly TaskCompletionSource<string> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static Command Build()
    {
        var forward = new PortForwardCommand();
        var command = new Command("port-forward", "Forward one or more local ports to a pod") { forward._words, forward._addresses };
        return new Connection().Verb(command, forward.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (arguments.GetValue(_words) is not [var target, _, ..] words)
            throw Words.Mistake(arguments, "TYPE/NAME and list of ports are required for port-forward");
        var addresses = arguments.GetValue(_addresses)!.SelectMany(a => a.Split(',')).Select(Addresses).ToList();
        var pod = await PodFinder.FindAsync(session, target, cancellationToken);
        var service = await ServiceAsync(session, target, cancellationToken);
        var ports = words.Skip(1).Select(word => PortPair.Parse(word, pod, service)).ToList();
        if (pod.Phase != PodPhase.Running)
            throw new CommandException($"unable to forward port because pod is not running. Current status={pod.Phase}");
        (await ConnectAsync(session, pod, cancellationToken)).Dispose(); // a refusal is reported at once

        var listeners = ports.SelectMany(pair => Listen(addresses, pair).Select(socket => (Socket: socket, pair.Remote))).ToList();
        if (listeners.Count == 0)
            throw new CommandException(
                $"unable to listen on any of the requested ports: [{string.Join(' ', ports.Select(p => $"{{{p.Local} {p.Remote}}}"))}]");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var accepting = Task.WhenAll(listeners.Select(l => AcceptAsync(session, pod, l.Socket, l.Remote, stop.Token)));
        try
        {
            await Console.Error.WriteLineAsync(await _failure.Task.WaitAsync(cancellationToken), CancellationToken.None);
            throw new CommandException("lost connection to pod");
        }
        catch (OperationCanceledException)
        {
            return 0;
        }
        finally
        {
            await stop.CancelAsync();
            await accepting;
        }
    }

    private static async Task<Service?> ServiceAsync(ApiSession session, string target, CancellationToken cancellationToken) =>
        target.Split('/', 2) is [var type, var name]
        && (await ResourceCatalog.ReadAsync(session, cancellationToken)).Find(type) is { Group: "", Kind: "Service" }
            ? await session.GetAsync<Service>(ApiPath.Of<Service>(session.Namespace, name), cancellationToken)
            : null;

    private static IPAddress[] Addresses(string text) => text == "localhost"
        ? [IPAddress.Loopback, IPAddress.IPv6Loopback]
        : NameRules.IpAddress(text) is null ? [IPAddress.Parse(text)] : throw new CommandException($"{text} is not a valid IP");

    /// <param name="addresses">One address of each group must be available.</param>
    private static List<Socket> Listen(List<IPAddress[]> addresses, PortPair pair)
    {
        List<Socket> listeners = [];
        var port = pair.Local;
        foreach (var group in addresses)
        {
            List<string> errors = [];
            foreach (var address in group)
            {
                Socket? socket = null;
                try
                {
                    socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                    socket.Bind(new IPEndPoint(address, port));
                    socket.Listen();
                    port = ((IPEndPoint)socket.LocalEndPoint!).Port;
                    listeners.Add(socket);
                    Console.Out.WriteLine($"Forwarding from {socket.LocalEndPoint} -> {pair.Remote}");
                }
                catch (SocketException e)
                {
                    socket?.Dispose();
                    errors.Add($"listen {new IPEndPoint(address, port)}: {e.Message.ToLowerInvariant()}");
                }
            }

            if (errors.Count == group.Length) Console.Error.WriteLine($"Unable to listen on port {port}: {string.Join("; ", errors)}");
        }

        return listeners;
    }

    private async Task AcceptAsync(ApiSession session, Pod pod, Socket listener, int remote, CancellationToken cancellationToken)
    {
        var local = ((IPEndPoint)listener.LocalEndPoint!).Port;
        List<Task> connections = [];
        try
        {
            while (true)
            {
                var client = await listener.AcceptAsync(cancellationToken);
                await Console.Out.WriteLineAsync($"Handling connection for {local}", CancellationToken.None);
                connections.RemoveAll(c => c.IsCompleted);
                connections.Add(ForwardAsync(session, pod, client, new PortPair(local, remote), cancellationToken));
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException)
        {
            _failure.TrySetResult($"error accepting connection on port {local}: {e.Message}");
        }
        finally
        {
            listener.Dispose();
            await Task.WhenAll(connections).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ForwardAsync(ApiSession session, Pod pod, Socket client, PortPair pair, CancellationToken cancellationToken)
    {
        string? error;
        try
        {
            client.NoDelay = true;
            using var tunnel = await ConnectAsync(session, pod, cancellationToken);
            error = await new PortTunnel(tunnel.Body, client, pair.Remote).RunAsync(cancellationToken);
        }
        catch (Exception e) when (e is StatusException or SocketException or IOException or HttpRequestException)
        {
            error = e.Message;
        }
        finally
        {
            client.Dispose();
        }

        if (error is not null) _failure.TrySetResult($"an error occurred forwarding {pair.Local} -> {pair.Remote}: {error}");
    }

    private static Task<RawStream> ConnectAsync(ApiSession session, Pod pod, CancellationToken cancellationToken) =>
        session.Client.Raw.ConnectSpdyAsync(ApiPath.Of<Pod>(pod.Namespace, pod.Name, "portforward"), PortTunnel.Protocol,
            cancellationToken);
}
