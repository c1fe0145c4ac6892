using System.Globalization;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing.Host.Simulation;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Standalone;

/// <summary>The nodes that earlier starts with a larger <c>--nodes</c> have registered. Nodes that users have added are not among them.
/// </summary>
internal sealed class SurplusNodes(ClusterPaths paths, int wanted)
{
    private const int Workers = 32;

    private readonly int _most =
        int.TryParse(RegularFiles.ReadEnd(CountFile(paths)), CultureInfo.InvariantCulture, out var saved) ? saved : 0;
    private int _deleted;

    public int Count => Math.Max(0, _most - wanted);

    public int Deleted => Volatile.Read(ref _deleted);

    /// <summary>Call it before nodes register and pods are scheduled. Pods and Leases are deleted too, because the garbage collectors would
    /// take minutes.</summary>
    public async Task DeleteAsync(KubeClient admin, CancellationToken cancellationToken)
    {
        if (Count > 0) await DeleteAllAsync(admin, new() { MaxDegreeOfParallelism = Workers, CancellationToken = cancellationToken });
        PemFiles.WritePublic(CountFile(paths), wanted.ToString(CultureInfo.InvariantCulture) + "\n");
    }

    /// <summary>The file has the number of nodes that earlier starts may have registered.</summary>
    private static string CountFile(ClusterPaths paths) => Path.Combine(paths.Root, "node-count");

    private async Task DeleteAllAsync(KubeClient admin, ParallelOptions limits)
    {
        var (nodes, pods, leases) = (admin.Resource<KubeNode>(), admin.Resource<Pod>(), admin.Resource<Lease>());
        var notSimulated = new ListOptions { LabelSelector = $"!{SimulatedNodes.Label}" };
        var ofUsers = (await nodes.ListAsync(null, notSimulated, limits.CancellationToken)).Items.Select(node => node.Name);
        var names = Enumerable.Range(wanted + 1, Count).Select(n => $"{ClusterSimulation.Pool}-{n}")
            .Except(ofUsers, StringComparer.Ordinal);
        var placed = await pods.Keeping(pod => new Pod { Metadata = pod.Identity, Spec = new PodSpec { NodeName = pod.Spec?.NodeName } })
            .ListAsync(null, null, limits.CancellationToken);
        var podsOn = placed.Items.ToLookup(pod => pod.Spec!.NodeName, StringComparer.Ordinal);
        await Parallel.ForEachAsync(names, limits, async (name, stop) =>
        {
            await IgnoringMissingAsync(nodes.DeleteAsync(null, name, null, stop));
            await IgnoringMissingAsync(leases.DeleteAsync("kube-node-lease", name, null, stop));
            foreach (var pod in podsOn[name])
                await IgnoringMissingAsync(pods.DeleteAsync(pod.Namespace, pod.Name, new() { GracePeriodSeconds = 0 }, stop));
            Interlocked.Increment(ref _deleted);
        });
    }

    private static async Task IgnoringMissingAsync(Task deletion)
    {
        try
        {
            await deletion;
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // It was never created, or an earlier start has deleted it.
        }
    }
}
