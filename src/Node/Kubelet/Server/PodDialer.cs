using System.Net.Sockets;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Connects to the ports of one pod, from the node's network. The runtime is asked for the address each time: the status of a pod
/// that has ended still shows its address, which may belong to another pod by then.</summary>
public sealed class PodDialer(Pod pod, RuntimeStateReader state)
{
    /// <exception cref="RequestException">The pod does not run, or refuses the connection.</exception>
    public async Task<TcpClient> DialAsync(int port, CancellationToken cancellationToken)
    {
        var address = await AddressAsync(cancellationToken);
        var client = new TcpClient { NoDelay = true };
        try
        {
            await client.ConnectAsync(address, port, cancellationToken);
            return client;
        }
        catch (SocketException e)
        {
            client.Dispose();
            var target = $"{address}:{port}";
            throw new RequestException(502, $"failed to connect to {target} inside the pod: {TcpProber.Explain(e, target)}");
        }
    }

    /// <exception cref="RequestException">The pod does not run.</exception>
    public async Task<string> AddressAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await state.ReadAsync(pod.Uid, cancellationToken)).Sandbox switch
            {
                { Ready: true, HostNetwork: true } when pod.Status?.PodIP is { Length: > 0 } node => node,
                { Ready: true, Addresses: [var own, ..] } => own,
                _ => throw new RequestException(400, $"pod \"{pod.Name}\" is not running"),
            };
        }
        catch (RuntimeException e)
        {
            throw new RequestException(503, e.Message);
        }
    }
}
