using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Opens and closes ports as listeners come and go. The other ports keep their connections.</summary>
/// <param name="addressOf">Where to listen for a port.</param>
internal sealed class PortServers(Func<int, IPEndPoint> addressOf, RequestHandler handler, EndpointTable endpoints, ILogger log)
    : IAsyncDisposable
{
    private readonly ConcurrentDictionary<int, PortServer> _servers = new();
    private readonly ConcurrentDictionary<int, UdpPort> _udp = new();
    private readonly StreamForwarder _streams = new(endpoints, log);
    private readonly List<Task> _closing = [];

    private readonly Lazy<SslStreamCertificateContext> _fallback =
        new(() => SslStreamCertificateContext.Create(ServerTls.SelfSigned("mk-gateway"), null, offline: true));

    /// <summary>Null if the port is not open.</summary>
    public Uri? AddressOf(int port) => _servers.GetValueOrDefault(port)?.Address;

    /// <inheritdoc cref="AddressOf"/>
    public IPEndPoint? UdpAddressOf(int port) => _udp.GetValueOrDefault(port)?.Address;

    /// <summary>Calls must not overlap.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">A port is taken.</exception>
    public async Task ApplyAsync(IReadOnlyDictionary<int, ListenerRoutes> udpPorts)
    {
        foreach (var (port, open) in _udp)
        {
            if (udpPorts.TryGetValue(port, out var routes)) open.Routes = routes;
            else if (_udp.TryRemove(port, out _)) await open.DisposeAsync();
        }

        foreach (var (port, routes) in udpPorts.Where(p => !_udp.ContainsKey(p.Key)))
        {
            _udp[port] = new UdpPort(addressOf(port), routes, endpoints);
            log.Listening("UDP", port);
        }
    }

    /// <summary>Calls must not overlap.</summary>
    /// <exception cref="IOException">A port is taken, for example by a server that is still closing. All open ones have their routes.
    /// </exception>
    public async Task ApplyAsync(IReadOnlyDictionary<int, PortRoutes> ports, CancellationToken cancellationToken)
    {
        _closing.RemoveAll(task => task.IsCompleted);
        foreach (var (port, server) in _servers)
        {
            if (ports.TryGetValue(port, out var routes) && routes.IsTls == server.Routes.IsTls) server.Routes = routes;
            else if (_servers.TryRemove(port, out _)) _closing.Add(server.DisposeAsync().AsTask());
        }

        foreach (var (port, routes) in ports.Where(p => !_servers.ContainsKey(p.Key)))
        {
            var server = new PortServer(port, addressOf(port), routes, handler, _streams, _fallback);
            try
            {
                await server.StartAsync(cancellationToken);
            }
            catch
            {
                await server.DisposeAsync();
                throw;
            }

            _servers[port] = server;
            log.Listening(routes.IsTls ? "TLS" : "TCP", port);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await ApplyAsync(new Dictionary<int, PortRoutes>(), CancellationToken.None);
        await ApplyAsync(new Dictionary<int, ListenerRoutes>());
        await Task.WhenAll(_closing);
    }
}
