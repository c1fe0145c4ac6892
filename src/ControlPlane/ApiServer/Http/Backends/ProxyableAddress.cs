using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Backends;

/// <summary>The addresses that this server connects to on behalf of objects in the API, which anyone may have written: any other machine,
/// never its own loopback or link-local addresses. The actual address of the connection is checked, not the name.</summary>
public static class ProxyableAddress
{
    public static bool Allows(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6)
            address = address.MapToIPv4();
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
            return !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal && !address.IsIPv6Multicast
                && !address.Equals(IPAddress.IPv6Any);
        return address.GetAddressBytes() is not ([0 or 127, ..] or [169, 254, ..] or [>= 224, ..]);
    }

    /// <exception cref="StatusException">400: the host has an address that is not allowed.</exception>
    /// <exception cref="SocketException">There is no such host, or it does not accept the connection.</exception>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint endpoint, Func<IPAddress, bool> allows,
        CancellationToken cancellationToken)
    {
        IPAddress[] addresses = await Dns.GetHostAddressesAsync(endpoint.Host, cancellationToken);
        if (addresses.Length == 0 || !addresses.All(allows))
            throw ApiErrors.BadRequest("address not allowed");
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, endpoint.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
