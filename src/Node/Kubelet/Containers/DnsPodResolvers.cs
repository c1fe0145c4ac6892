using System.Text;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Unlike Kubernetes, rewrites <c>/etc/resolv.conf</c> in the pods of the cluster's DNS when the node's name servers change.
/// All other pods keep the file that they have started with.</summary>
internal sealed class DnsPodResolvers(Func<IEnumerable<Pod>> pods, NodeEnvironment node, KubeletPaths paths, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    public static bool Includes(Pod pod) =>
        pod.Namespace == "kube-system" && pod.Labels.GetValueOrDefault("k8s-app") == "kube-dns" && pod.Spec?.DnsPolicy == "Default";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            foreach (var pod in pods().Where(Includes)) Update(pod);
        }
    }

    /// <summary>Writes in place, because the containers have mounted the file itself.</summary>
    public void Update(Pod pod)
    {
        try
        {
            var (file, defaults) = (paths.SystemFile(pod.Uid, "resolv.conf"), node.ReadSandbox());
            var config = DnsConfig.For(pod, defaults.ClusterDns, defaults.ClusterDomain, defaults.NodeResolver);
            var text = SystemFiles.ResolverText(
                new Cri.DNSConfig { Servers = { config.Servers }, Searches = { config.Searches }, Options = { config.Options } });
            if (RegularFiles.ReadEnd(file) is not { } present || present == text) return;
            using var stream = FolderCalls.OpenWithoutWaiting(file, FileAccess.Write);
            stream.Write(Encoding.UTF8.GetBytes(text));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.PodRoundFailed(pod.Key, $"cannot update its name servers: {e.Message}");
        }
    }
}
