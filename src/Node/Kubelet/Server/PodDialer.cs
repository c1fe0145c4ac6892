using System.Net;
using System.Net.Sockets;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Connects to the ports of one pod. As in Kubernetes, it connects to localhost inside the pod, where debuggers and admin ports
/// listen. The runtime is asked for the sandbox each time, because the pod may have ended or got a new one.</summary>
public sealed class PodDialer(Pod pod, IRuntimeLookup runtime, IConnectionSlots connections)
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

    /// <summary>Finds the addresses to try, each with the file of its network namespace unless that is the node's. The pod's own address
    /// comes last: the runtime may not name the namespace, or may run the pod in a virtual machine.</summary>
    /// <exception cref="RequestException">The pod does not run.</exception>
    public async Task<IReadOnlyList<(string? Network, IPAddress Address)>> FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            var (sandbox, network) = await runtime.FindSandboxAsync(_pod.Namespace, _pod.Uid, cancellationToken)
                ?? throw new RequestException(400, $"pod \"{_pod.Name}\" is not running");
            IPAddress[] localhost = sandbox.HostNetwork || network is not null ? [IPAddress.Loopback, IPAddress.IPv6Loopback] : [];
            return [.. localhost.Select(a => (network, a)), .. sandbox.Addresses.Take(1).Select(a => ((string?)null, IPAddress.Parse(a)))];
        }
        catch (RuntimeException e)
        {
            throw new RequestException(503, e.Message);
        }
    }

    private static async Task<Socket> ConnectAsync(IEnumerable<(string? Network, IPAddress Address)> targets, int port,
        CancellationToken cancellationToken)
    {
        string? firstError = null;
        foreach (var (network, address) in targets)
        {
            var endpoint = new IPEndPoint(address, port);
            Socket? socket = null;
            try
            {
                socket = network is null
                    ? new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
                    : PodSockets.Create(network, address.AddressFamily);
                socket.NoDelay = true;
                await socket.ConnectAsync(endpoint, cancellationToken);
                return Interlocked.Exchange(ref socket, null);
            }
            catch (Exception e) when (e is SocketException or IOException or UnauthorizedAccessException)
            {
                var reason = e is SocketException failure ? TcpProber.Explain(failure, endpoint.ToString()) : e.Message;
                firstError ??= $"failed to connect to {endpoint} inside the pod: {reason}";
            }
            finally
            {
                socket?.Dispose();
            }
        }
        throw new RequestException(502, firstError ?? "the pod has no address");
    }

    private sealed class CountedClient(IDisposable? share) : TcpClient
    {
        protected override void Dispose(bool disposing)
        {
            base.Dispose(disposing);
            share?.Dispose();
        }
    }
}
