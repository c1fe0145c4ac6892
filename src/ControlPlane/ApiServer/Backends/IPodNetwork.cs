using System.Net;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>Stands in for the network of pods and Services, in a program that embeds the server. It sees the connections for webhooks,
/// aggregated APIs and the proxies of pods and Services. TLS runs over them as usual.</summary>
public interface IPodNetwork
{
    /// <summary>The address that replaces the endpoints of a Service, or null to use those.</summary>
    DnsEndPoint? Locate(Service service, ServicePort port);

    /// <returns>Null if the address is outside this network, so that the server connects by itself.</returns>
    /// <exception cref="Machinery.Api.Errors.StatusException">503: nothing answers there.</exception>
    ValueTask<Stream?> ConnectAsync(DnsEndPoint endpoint, CancellationToken cancellationToken);
}
