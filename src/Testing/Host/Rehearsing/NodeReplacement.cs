using System.Net;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Node.Simulator.Nodes;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Adds and removes nodes as a cloud does in an upgrade with surge.</summary>
internal sealed class NodeReplacement(CopyCluster cluster)
{
    private const string Suffix = "-new";
    private const int MaxLabelLength = 63;

    private static readonly IPNetwork Addresses = IPNetwork.Parse("198.19.0.0/16");

    private uint _added;

    /// <summary>Adds a node like each of these, with its drivers and devices, and waits for its daemon pods.</summary>
    public async Task AddAsync(IEnumerable<KubeNode> nodes, CancellationToken cancellationToken)
    {
        var store = cluster.Store;
        var drivers = await store.ListAsync<CSINode>(cancellationToken);
        var slices = await store.ListAsync<ResourceSlice>(cancellationToken);
        var taken = (await store.ListAsync<KubeNode>(cancellationToken)).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var old in nodes)
        {
            var name = NewName(old.Name, taken);
            if (drivers.Find(driver => driver.Name == old.Name) is { } driver)
                await store.PutAsync(driver with { Metadata = Renamed(driver, name) }, cancellationToken);
            foreach (var slice in slices.Where(slice => slice.Spec?.NodeName == old.Name))
            {
                var spec = slice.Spec! with { NodeName = name, Pool = slice.Spec.Pool! with { Name = slice.Spec.Pool.Name + Suffix } };
                await store.PutAsync(slice with { Metadata = Renamed(slice, slice.Name + Suffix), Spec = spec }, cancellationToken);
            }

            var node = old with { Metadata = Renamed(old, name) with { Labels = LabelsOf(old, name) } };
            await store.PutAsync(ObjectAdapter.Node(node, NodeAddresses.At(Addresses, ++_added).ToString()), cancellationToken);
            await cluster.Simulator.WaitForNodeAsync(name, isAlive: true, cancellationToken);
        }

        await cluster.SettleAsync(int.MaxValue, cancellationToken);
    }

    /// <summary>Removes the node, and the pods that a drain leaves on it.</summary>
    public async Task RemoveAsync(string name, CancellationToken cancellationToken)
    {
        await cluster.Client.Resource<KubeNode>().DeleteAsync(null, name, null, cancellationToken);

        // A DaemonSet would replace its pod as long as it knows the node.
        await cluster.SettleAsync(0, cancellationToken);
        foreach (var pod in await cluster.Store.ListAsync<Pod>(cancellationToken))
        {
            if (CopySnapshot.NodeOf(pod) == name) await cluster.Store.DeleteAsync(pod, cancellationToken);
        }
    }

    private static string NewName(string old, HashSet<string> taken)
    {
        var name = old[..Math.Min(old.Length, MaxLabelLength - (3 * Suffix.Length))] + Suffix;
        var unique = name;
        for (var number = 2; !taken.Add(unique); number++) unique = FormattableString.Invariant($"{name}{number}");
        return unique;
    }

    private static ObjectMeta Renamed(IKubeObject old, string name) =>
        old.Metadata! with { Name = name, Uid = Guid.NewGuid().ToString(), OwnerReferences = null };

    /// <summary>A label that names the old node, such as that of a driver for local volumes, names the new one.</summary>
    private static Dictionary<string, string> LabelsOf(KubeNode old, string name)
    {
        string[] oldNames = [old.Name, old.Labels.GetValueOrDefault(WellKnownLabels.Hostname, old.Name)];
        return old.Labels.ToDictionary(label => label.Key, label => oldNames.Contains(label.Value) ? name : label.Value);
    }
}
