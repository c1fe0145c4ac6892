using System.Net;
using System.Net.Sockets;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Connects to the ports of one pod. As in Kubernetes, it connects to localhost inside the pod, where debuggers and admin ports
/// listen. The runtime is asked for the sandbox each time, because the pod may have ended or got a new one.</summary>
public sealed class PodDialer(Pod pod, IContainerRuntime runtime, NamespaceShares connections)
{
    // Not the whole pod: each session could keep another version of a large one.
    private readonly (string Namespace, string Name, string Uid) _pod = (pod.Namespace, pod.Name, pod.Uid);

    /// <exception cref="RequestException">The pod does not run or refuses the connection, or there are too many.</exception>
    public async Task<TcpClient> DialAsync(int port, CancellationToken cancellationToken)
    {
        var client = new CountedClient(connections.Enter(_pod.Namespace));
        try
        {
            using var unused = client.Client;
            client.Client = await ConnectAsync(await FindAsync(cancellationToken), port, cancellationToken);
            return client;
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    /// <summary>Finds the addresses to try, and the file of their network namespace unless that is the node's. If the runtime does not
    /// name the namespace of a pod, only the pod's own address can be reached.</summary>
    /// <exception cref="RequestException">The pod does not run.</exception>
    public async Task<(string? Network, IPAddress[] Addresses)> FindAsync(CancellationToken cancellationToken)
    {
        IPAddress[] localhost = [IPAddress.Loopback, IPAddress.IPv6Loopback];
        try
        {
            return (await new RuntimeStateReader(runtime).ReadAsync(_pod.Uid, cancellationToken)).Sandbox switch
            {
                { Ready: true, HostNetwork: true } => (null, localhost),
                { Ready: true } own when await runtime.NetworkNamespaceAsync(own.Id, cancellationToken) is { } file => (file, localhost),
                { Ready: true, Addresses: [var address, ..] } => (null, [IPAddress.Parse(address)]),
                _ => throw new RequestException(400, $"pod \"{_pod.Name}\" is not running"),
            };
        }
        catch (RuntimeException e)
        {
            throw new RequestException(503, e.Message);
        }
    }

    private static async Task<Socket> ConnectAsync((string? Network, IPAddress[] Addresses) target, int port,
        CancellationToken cancellationToken)
    {
        string? firstError = null;
        foreach (var endpoint in target.Addresses.Select(address => new IPEndPoint(address, port)))
        {
            Socket? socket = null;
            try
            {
                socket = target.Network is { } file
                    ? PodSockets.Create(file, endpoint.AddressFamily)
                    : new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                socket.NoDelay = true;
                await socket.ConnectAsync(endpoint, cancellationToken);
                return Interlocked.Exchange(ref socket, null);
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                var reason = e is SocketException failure ? TcpProber.Explain(failure, endpoint.ToString()) : e.Message;
                firstError ??= $"failed to connect to {endpoint} inside the pod: {reason}";
            }
            finally
            {
                socket?.Dispose();
            }
        }
        throw new RequestException(502, firstError!);
    }

    private sealed class CountedClient(IDisposable share) : TcpClient
    {
        protected override void Dispose(bool disposing)
        {
            base.Dispose(disposing);
            share.Dispose();
        }
    }
}
