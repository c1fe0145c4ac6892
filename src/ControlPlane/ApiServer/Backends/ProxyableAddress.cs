using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>The addresses that this server connects to on behalf of objects in the API, which anyone may have written: any other machine,
/// never its own loopback or link-local addresses. The actual address of the connection is checked, not the name.</summary>
public static class ProxyableAddress
{
    /// <summary>An endpoint that has just failed may still be reported as ready. But a connection can fail without waiting, so trying all
    /// of them could occupy a thread for seconds.</summary>
    private const int Attempts = 5;

    /// <summary>Tries a few of the endpoints of a Service, in random order.</summary>
    /// <param name="service">All its host names share one limit for lookups.</param>
    /// <inheritdoc cref="ConnectAsync"/>
    public static async ValueTask<Stream> ConnectToAnyAsync(IReadOnlyList<DnsEndPoint> endpoints, string service,
        Func<IPAddress, bool> allows, IPodNetwork? network, CancellationToken cancellationToken)
    {
        DnsEndPoint[] chosen = [.. endpoints.Shuffle().Take(Attempts)];
        for (int i = 0; i < chosen.Length; i++)
        {
            try
            {
                return await ConnectInsideAsync(network, chosen[i], cancellationToken)
                    ?? await RemoteAddress.ConnectAsync(chosen[i], service, allows, cancellationToken) ?? throw NotAllowed();
            }
            catch (SocketException) when (i < chosen.Length - 1)
            {
                // The next one may answer.
            }
        }
        throw new IOException("the service has no endpoints");
    }

    /// <exception cref="StatusException">400: the host has an address that is not allowed.</exception>
    /// <exception cref="SocketException">There is no such host, or it does not accept the connection.</exception>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint endpoint, Func<IPAddress, bool> allows, IPodNetwork? network,
        CancellationToken cancellationToken) =>
        await ConnectInsideAsync(network, endpoint, cancellationToken)
        ?? await RemoteAddress.ConnectAsync(endpoint, allows, cancellationToken) ?? throw NotAllowed();

    private static ValueTask<Stream?> ConnectInsideAsync(IPodNetwork? network, DnsEndPoint endpoint, CancellationToken cancellationToken) =>
        network?.ConnectAsync(endpoint, cancellationToken) ?? default;

    private static StatusException NotAllowed() => ApiErrors.BadRequest("address not allowed");
}
