using System.Net.Sockets;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Connects to the ports of one pod, from the node's network. The runtime is asked for the address each time: the status of a pod
/// that has ended still shows its address, which may belong to another pod by then.</summary>
public sealed class PodDialer(Pod pod, RuntimeStateReader state, NamespaceShares connections)
{
    // Not the whole pod: each session could keep another version of a large one.
    private readonly (string Namespace, string Name, string Uid, string? Ip) _pod = (pod.Namespace, pod.Name, pod.Uid, pod.Status?.PodIP);

    /// <exception cref="RequestException">The pod does not run or refuses the connection, or there are too many.</exception>
    public async Task<TcpClient> DialAsync(int port, CancellationToken cancellationToken)
    {
        var client = new CountedClient(connections.Enter(_pod.Namespace)) { NoDelay = true };
        var address = "";
        try
        {
            address = await AddressAsync(cancellationToken);
            await client.ConnectAsync(address, port, cancellationToken);
            return client;
        }
        catch (SocketException e)
        {
            client.Dispose();
            var target = $"{address}:{port}";
            throw new RequestException(502, $"failed to connect to {target} inside the pod: {TcpProber.Explain(e, target)}");
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    /// <exception cref="RequestException">The pod does not run.</exception>
    public async Task<string> AddressAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await state.ReadAsync(_pod.Uid, cancellationToken)).Sandbox switch
            {
                { Ready: true, HostNetwork: true } when _pod.Ip is { Length: > 0 } node => node,
                { Ready: true, Addresses: [var own, ..] } => own,
                _ => throw new RequestException(400, $"pod \"{_pod.Name}\" is not running"),
            };
        }
        catch (RuntimeException e)
        {
            throw new RequestException(503, e.Message);
        }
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
