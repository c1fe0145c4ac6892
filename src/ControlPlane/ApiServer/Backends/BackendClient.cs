using System.Net;
using MiniKube.ControlPlane.ApiServer.Backends.Protections;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>Connections to pods. The certificate of an HTTPS backend is not verified, as no credentials are sent to it.</summary>
/// <param name="allows">The addresses that connections are allowed to.</param>
public sealed class BackendClient(Func<IPAddress, bool> allows, InputTurns? turns, IPodNetwork? network = null) : IDisposable
{
    public HttpMessageInvoker Invoker { get; } =
        new(new UnsharedConnections(allows, ClientTls.Unverified(), turns, network));

    public void Dispose() => Invoker.Dispose();
}
