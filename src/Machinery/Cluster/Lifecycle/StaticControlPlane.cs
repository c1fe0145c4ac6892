using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>What <c>mk up</c> does in addition for the layout of kubeadm, in which the control plane consists of static pods.</summary>
internal sealed class StaticControlPlane(LocalCluster cluster)
{
    private static readonly byte[] Labels = """
        {"metadata": {"labels": {"node-role.kubernetes.io/control-plane": "",
            "node.kubernetes.io/exclude-from-external-load-balancers": ""}}}
        """u8.ToArray();

    /// <summary>Gives the kubelets the manifests of the pods that are not running, and waits for these.</summary>
    /// <returns>How many were started.</returns>
    public async Task<int> StartAsync(ProgramImage image, CancellationToken cancellationToken)
    {
        var processes = cluster.Processes.Where(p => p.Spec.StaticPod is not null).ToList();
        // Like any other process, one that runs stays as it was started.
        foreach (var process in processes.Where(p => !p.IsRunning))
        {
            var file = process.Spec.StaticPod!.PlannedManifest(cluster.Paths);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            await File.WriteAllTextAsync(file, StaticPodManifest.Text(process.Spec, cluster.Paths, image), cancellationToken)
                .ConfigureAwait(false);
        }

        processes.RemoveAll(p => GrowingStore.HasNotJoined(cluster, p));
        return (await Task.WhenAll(processes.Select(p => p.StartAsync(cancellationToken))).ConfigureAwait(false)).Count(started => started);
    }

    /// <summary>A kubelet may register its node with the taint of the control plane, but not with its label.</summary>
    public static async Task LabelNodesAsync(KubeClient client, IEnumerable<int> nodes, CancellationToken cancellationToken)
    {
        foreach (var name in nodes.Where(ClusterNetwork.IsControlPlaneNode).Select(ClusterNetwork.NodeName))
            await client.Resource<Node>().PatchAsync(null, name, PatchKind.StrategicMerge, Labels, null, cancellationToken)
                .ConfigureAwait(false);
    }
}
