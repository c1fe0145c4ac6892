using System.Threading.Channels;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Hands the node's pod CIDR, once it is assigned, to the runtime, which makes its network configuration from it.</summary>
/// <param name="wakePods">Called when pods may have addresses of a former CIDR.</param>
public sealed class PodCidrLoop(IContainerRuntime runtime, CniConfigFile cni, Action told, Action wakePods, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(2);
    private readonly Channel<string> _cidrs =
        Channel.CreateBounded<string>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
    private string _last = "";

    public void Observe(KubeNode node)
    {
        var cidrs = string.Join(',', node.PodCidrs);
        if (cidrs.Length == 0 || cidrs == _last) return;
        _last = cidrs;
        _cidrs.Writer.TryWrite(cidrs);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var cidr in _cidrs.Reader.ReadAllAsync(cancellationToken))
        {
            while (!await TellAsync(cidr, cancellationToken)) await Task.Delay(Retry, time, cancellationToken);
            told();
        }
    }

    private async Task<bool> TellAsync(string cidr, CancellationToken cancellationToken)
    {
        try
        {
            cni.Update(cidr.Split(','));
            wakePods();
            await runtime.UpdatePodCidrAsync(cidr, cancellationToken);
            cni.Sync();
            log.PodCidr(cidr);
            return true;
        }
        catch (Exception e) when (e is RuntimeException or IOException or UnauthorizedAccessException or FormatException)
        {
            log.PodCidrFailed(e.Message);
            return false;
        }
    }
}
