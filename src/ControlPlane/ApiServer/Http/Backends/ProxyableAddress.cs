using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Http.Backends;

/// <summary>The addresses that this server connects to on behalf of objects in the API, which anyone may have written: any other machine,
/// never its own loopback or link-local addresses. The actual address of the connection is checked, not the name.</summary>
public static class ProxyableAddress
{
    /// <exception cref="StatusException">400: the host has an address that is not allowed.</exception>
    /// <exception cref="SocketException">There is no such host, or it does not accept the connection.</exception>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint endpoint, Func<IPAddress, bool> allows,
        CancellationToken cancellationToken) =>
        await RemoteAddress.ConnectAsync(endpoint, allows, cancellationToken) ?? throw ApiErrors.BadRequest("address not allowed");
}
