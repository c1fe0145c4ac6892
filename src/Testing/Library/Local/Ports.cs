using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>The ports of a container, and whether it can have them on this machine.</summary>
internal static class Ports
{
    private static readonly ConcurrentDictionary<string, SemaphoreSlim> Turns = new(StringComparer.Ordinal);

    /// <summary>Those through which the program is called or probed.</summary>
    public static IEnumerable<int> Called(PodContainer container) =>
        Readiness.PortOf(container.ReadinessProbe) is { } probed ? container.WebhookPorts.Union([probed]) : container.WebhookPorts;

    public static IEnumerable<int> All(PodContainer container) => container.Ports.Union(Called(container)).Order();

    /// <summary>Lets the programs of this process that have the same ports take turns. Null if the container has no ports.</summary>
    public static SemaphoreSlim? TurnOf(PodContainer container) =>
        string.Join(',', All(container)) is { Length: > 0 } ports ? Turns.GetOrAdd(ports, _ => new SemaphoreSlim(1)) : null;

    /// <returns>Null if this user can listen on all of them.</returns>
    public static string? WhyNotFree(IEnumerable<int> ports)
    {
        foreach (var port in ports)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                // macOS allows anyone a low port on all addresses, but not on a single one.
                socket.Bind(new IPEndPoint(IPAddress.Any, port));
            }
            catch (SocketException e)
            {
                return $"port {port} {(e.SocketErrorCode == SocketError.AccessDenied ? "needs root" : "is in use")} on this machine";
            }
        }

        return null;
    }

    /// <returns>Null if nothing listens there.</returns>
    public static async Task<Stream?> ConnectAsync(EndPoint address, CancellationToken cancellationToken)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(address, cancellationToken).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (socket.Connected) return new NetworkStream(socket, ownsSocket: true);
        socket.Dispose();
        return null;
    }
}
