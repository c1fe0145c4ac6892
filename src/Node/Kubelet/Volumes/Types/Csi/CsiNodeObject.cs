using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>Tells the cluster which CSI drivers the node has: by its CSINode object, and by labels that say from where the node can reach
/// volumes.</summary>
public sealed class CsiNodeObject(KubeClient client, string nodeName, Func<KubeNode?> node)
{
    /// <exception cref="InvalidOperationException">The node is not registered yet.</exception>
    /// <exception cref="StatusException">The API server refused.</exception>
    /// <exception cref="VolumeException">The labels of a driver cannot be set. Everything else is written.</exception>
    public async Task WriteAsync(IReadOnlyList<CsiDriver> drivers, CancellationToken cancellationToken)
    {
        var owner = node() ?? throw new InvalidOperationException($"node \"{nodeName}\" is not registered yet");
        var resource = client.Resource<CSINode>();
        var wanted = Describe(drivers);
        try
        {
            var existing = await resource.GetAsync(null, nodeName, cancellationToken);
            // It would be garbage-collected with an earlier Node of this name.
            if (existing.Metadata!.OwnerReferences?.Any(o => o.Uid == owner.Uid) != true)
                existing = await resource.UpdateAsync(
                    existing with { Metadata = existing.Metadata with { OwnerReferences = OwnedBy(owner) } }, cancellationToken);
            foreach (var spec in Updates(existing.Spec, wanted))
                existing = await resource.UpdateAsync(existing with { Spec = spec }, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            await resource.CreateAsync(Create(owner, wanted), cancellationToken);
        }
        await LabelAsync(owner, drivers, cancellationToken);
    }

    /// <summary>Pure.</summary>
    public static CSINodeSpec Describe(IEnumerable<CsiDriver> drivers) => new()
    {
        Drivers = [.. drivers.Select(d => new CSINodeDriver
        {
            Name = d.Name,
            NodeID = d.Info.NodeId,
            TopologyKeys = d.Info.AccessibleTopology is { Segments.Count: > 0 } topology
                ? [.. topology.Segments.Keys.Order(StringComparer.Ordinal)]
                : null,
            Allocatable = d.Info.MaxVolumesPerNode > 0
                ? new VolumeNodeResources { Count = (int)Math.Min(d.Info.MaxVolumesPerNode, int.MaxValue) }
                : null,
        })],
    };

    /// <summary>The specs to write, in order. The ID and the topology of a driver are immutable, so a driver that reports others is removed
    /// first. Pure.</summary>
    public static IEnumerable<CSINodeSpec> Updates(CSINodeSpec? existing, CSINodeSpec wanted)
    {
        var known = existing?.Drivers ?? [];
        CSINodeDriver[] kept = [.. known.Where(d => !wanted.Drivers.Any(w => w.Name == d.Name && !IsAlike(w, d)))];
        if (kept.Length < known.Count) yield return new CSINodeSpec { Drivers = kept };
        if (!ApiJson.Serialize(wanted).AsSpan().SequenceEqual(ApiJson.Serialize(existing))) yield return wanted;
    }

    private static bool IsAlike(CSINodeDriver a, CSINodeDriver b) =>
        a.NodeID == b.NodeID && (a.TopologyKeys ?? []).SequenceEqual(b.TopologyKeys ?? []);

    private CSINode Create(KubeNode owner, CSINodeSpec spec) => new()
    {
        ApiVersion = "storage.k8s.io/v1",
        Kind = "CSINode",
        Metadata = new ObjectMeta { Name = nodeName, OwnerReferences = OwnedBy(owner) },
        Spec = spec,
    };

    private static OwnerReference[] OwnedBy(KubeNode owner) =>
        [new OwnerReference { ApiVersion = "v1", Kind = "Node", Name = owner.Name, Uid = owner.Uid }];

    /// <summary>Each driver has a request of its own, because the API server refuses some labels from a node.</summary>
    private async Task LabelAsync(KubeNode owner, IReadOnlyList<CsiDriver> drivers, CancellationToken cancellationToken)
    {
        var (labels, problems) = (owner.Labels, new List<string>());
        foreach (var driver in drivers)
        {
            try
            {
                if (NewLabels(labels, driver.Info) is not { Count: > 0 } added) continue;
                var patch = new JsonObject { ["metadata"] = new JsonObject { ["labels"] = added } };
                labels = (await client.Resource<KubeNode>()
                    .PatchAsync(null, nodeName, PatchKind.StrategicMerge, patch, null, cancellationToken)).Labels;
            }
            catch (Exception e) when (e is VolumeException or StatusException { IsForbidden: true })
            {
                problems.Add($"{driver.Name}: {e.Message}");
            }
        }
        if (problems.Count > 0) throw new VolumeException(string.Join("; ", problems));
    }

    /// <exception cref="VolumeException">The driver would change a label that the node has.</exception>
    public static JsonObject NewLabels(IReadOnlyDictionary<string, string> labels, CsiV1.NodeGetInfoResponse driver)
    {
        var added = new JsonObject();
        foreach (var (key, value) in driver.AccessibleTopology?.Segments.AsEnumerable() ?? [])
        {
            if (!labels.TryGetValue(key, out var existing)) added[key] = value;
            else if (existing != value)
                throw new VolumeException("detected topology value collision: "
                    + $"driver reported \"{key}\":\"{value}\" but existing label is \"{key}\":\"{existing}\"");
        }
        return added;
    }
}
