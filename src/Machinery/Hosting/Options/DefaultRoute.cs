using System.Net;
using System.Net.Sockets;

namespace MiniKube.Machinery.Hosting.Options;

/// <summary>Finds the address at which other machines reach this one, if no flag specifies it.</summary>
public static class DefaultRoute
{
    /// <returns>Null if there is no default route.</returns>
    public static string? SourceAddress(AddressFamily family) =>
        // These addresses are reserved for documentation, so only a default route leads there.
        SourceAddressFor(IPAddress.Parse(family == AddressFamily.InterNetwork ? "203.0.113.1" : "2001:db8::1"));

    /// <returns>Null if no route leads to the target.</returns>
    public static string? SourceAddressFor(IPAddress target)
    {
        try
        {
            // Connecting a UDP socket selects a route and sends nothing.
            using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(target, 9);
            return socket.LocalEndPoint is IPEndPoint { Address: { IsIPv6LinkLocal: false } address } ? address.ToString() : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
