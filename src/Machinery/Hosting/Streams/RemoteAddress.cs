using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Streams;

/// <summary>Connections to hosts that someone else has named. The actual address of the connection is checked, not the name.</summary>
public static class RemoteAddress
{
    private static readonly HostLookups Lookups = new(Dns.GetHostAddresses);

    /// <summary>False for loopback, link-local, multicast and unspecified addresses.</summary>
    public static bool IsRemote(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
            return !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal && !address.IsIPv6Multicast
                && !address.Equals(IPAddress.IPv6Any);
        return address.GetAddressBytes() is not ([0 or 127, ..] or [169, 254, ..] or [>= 224, ..]);
    }

    /// <summary>For callers without an owner. Lookups are limited per host.</summary>
    public static ValueTask<Stream?> ConnectAsync(DnsEndPoint endpoint, Func<IPAddress, bool> allows,
        CancellationToken cancellationToken) => ConnectAsync(endpoint, endpoint.Host, allows, cancellationToken);

    /// <param name="owner">Who has named the host. Each owner has a limited number of concurrent lookups.</param>
    /// <returns>Null if the host has an address that is not allowed.</returns>
    /// <exception cref="SocketException">There is no such host, or it does not accept the connection.</exception>
    public static async ValueTask<Stream?> ConnectAsync(DnsEndPoint endpoint, string owner, Func<IPAddress, bool> allows,
        CancellationToken cancellationToken)
    {
        // The resolver throws for an unspecified address.
        var addresses = IPAddress.TryParse(endpoint.Host, out var literal)
            ? [literal]
            : await Lookups.ResolveAsync(endpoint.Host, owner, cancellationToken).ConfigureAwait(false);
        if (addresses.Length == 0 || !addresses.All(allows)) return null;
        var socket = await SocketDialer.ConnectAsync(addresses, endpoint.Port, cancellationToken).ConfigureAwait(false);
        try
        {
            // A watch sends nothing, so it would wait forever for a host that is gone.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 30);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 10);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
