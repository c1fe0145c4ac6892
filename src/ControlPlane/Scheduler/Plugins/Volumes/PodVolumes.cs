using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>What has to be written so that the pod's unbound claims get volumes that its node can use.</summary>
/// <param name="Reserved">Existing volumes, each with a reference to the claim that it is for.</param>
/// <param name="Provisioned">Claims for which a volume is to be created, each with the name of the node.</param>
internal sealed record VolumePlan(Node Node, IReadOnlyList<PersistentVolume> Reserved, IReadOnlyList<PersistentVolumeClaim> Provisioned)
{
    public bool IsEmpty => Reserved.Count == 0 && Provisioned.Count == 0;
}

/// <summary>The claims of a pod during one scheduling cycle, and which nodes can have their volumes.</summary>
internal sealed class PodVolumes
{
    private const string NotReachable = "node(s) had volume node affinity conflict";
    private const string NoneAvailable = "node(s) didn't find available persistent volumes to bind";
    private const string NotEnoughStorage = "node(s) did not have enough free storage";
    private const string NoSuchVolume = "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)";
    private const string NoProvisioner = "kubernetes.io/no-provisioner";
    private readonly StorageObjects _storage;
    private readonly IReadOnlyList<PersistentVolume?> _bound;

    // The smallest claims choose first. The volumes that fit each claim are found once for all nodes.
    private readonly IReadOnlyList<(PersistentVolumeClaim Claim, IReadOnlyList<PersistentVolume> Volumes)> _unbound;

    /// <param name="unbound">Claims whose class waits for the first consumer.</param>
    public PodVolumes(StorageObjects storage, ClusterSnapshot snapshot, IEnumerable<PersistentVolumeClaim> bound,
        IReadOnlyCollection<PersistentVolumeClaim> unbound)
    {
        (_storage, Snapshot) = (storage, snapshot);
        _bound = [.. bound.Select(c => snapshot.Storage.Volumes.Get(c.Spec!.VolumeName!))];
        var volumes = unbound.Count == 0 ? [] : snapshot.Storage.Volumes.List().ToList();
        _unbound = [.. unbound.OrderBy(c => c.RequestedStorage).Select(c => (c, Candidates(c, volumes)))];
    }

    public ClusterSnapshot Snapshot { get; }

    /// <summary>The reasons why the node cannot have the volumes. Empty if it can.</summary>
    public IReadOnlyList<string> Check(Node node) => Choose(node, []);

    /// <summary>The plan for a node, or the reasons why there is none. It copies claims, so call it only for the chosen node.</summary>
    public (VolumePlan? Plan, IReadOnlyList<string> Reasons) PlanFor(Node node)
    {
        var chosen = new Dictionary<string, PersistentVolumeClaim>(StringComparer.Ordinal);
        if (Choose(node, chosen) is { Count: > 0 } reasons) return (null, reasons);
        var reserved = chosen.Select(c => Reserve(Snapshot.Storage.Volumes.Get(c.Key)!, c.Value));
        var provisioned = _unbound.Select(u => u.Claim).ExceptBy(chosen.Values.Select(c => c.Name), c => c.Name, StringComparer.Ordinal);
        return (new VolumePlan(node, [.. reserved], [.. provisioned.Select(c => SelectNode(c, node))]), []);
    }

    /// <param name="chosen">Receives the claims that get an existing volume, by the name of the volume.</param>
    private IReadOnlyList<string> Choose(Node node, Dictionary<string, PersistentVolumeClaim> chosen)
    {
        if (_bound.Contains(null)) return [NoSuchVolume];
        string? problem = null;
        foreach (var (claim, volumes) in _unbound)
        {
            if (claim.Annotations.TryGetValue(VolumeAnnotations.SelectedNode, out var selected))
                problem = selected == node.Name ? WhyNotProvisioned(claim, node) : NoneAvailable;
            else if (volumes.FirstOrDefault(v => !chosen.ContainsKey(v.Name) && v.IsReachableFrom(node)) is { } found)
                chosen[found.Name] = claim;
            else problem = WhyNotProvisioned(claim, node);
            if (problem is not null) break;
        }

        if (_bound.All(v => v!.IsReachableFrom(node))) return problem is null ? [] : [problem];
        return problem is null ? [NotReachable] : [NotReachable, problem];
    }

    private static IReadOnlyList<PersistentVolume> Candidates(PersistentVolumeClaim claim, IEnumerable<PersistentVolume> volumes) =>
        [.. VolumeMatch.Candidates(claim,
            [.. volumes.Where(v => v.Spec?.ClaimRef is null || (v.IsReservedFor(claim) && !v.IsProvisionedFor(claim)))])];

    private static PersistentVolume Reserve(PersistentVolume volume, PersistentVolumeClaim claim) => volume with
    {
        Metadata = Annotated(volume.Metadata!, volume.Spec?.ClaimRef is null ? VolumeAnnotations.BoundByController : null, "yes"),
        Spec = volume.Spec! with
        {
            ClaimRef = ObjectReferences.To(claim),
        },
    };

    private static PersistentVolumeClaim SelectNode(PersistentVolumeClaim claim, Node node) =>
        claim with { Metadata = Annotated(claim.Metadata!, VolumeAnnotations.SelectedNode, node.Name) };

    private static ObjectMeta Annotated(ObjectMeta metadata, string? annotation, string value)
    {
        if (annotation is null) return metadata;
        var annotations = new Dictionary<string, string>(metadata.Annotations ?? new Dictionary<string, string>()) { [annotation] = value };
        return metadata with { Annotations = annotations };
    }

    private string? WhyNotProvisioned(PersistentVolumeClaim claim, Node node)
    {
        if (Snapshot.Storage.Classes.Get(claim.StorageClass) is not { Provisioner: not ("" or NoProvisioner) } storageClass)
            return NoneAvailable;
        if (!storageClass.Allows(node)) return NoneAvailable;
        return HasRoom(claim, storageClass, node) ? null : NotEnoughStorage;
    }

    /// <summary>Only drivers that publish their capacity can be out of storage.</summary>
    private bool HasRoom(PersistentVolumeClaim claim, StorageClass storageClass, Node node)
    {
        if (_storage.Drivers.Get(storageClass.Provisioner)?.Spec?.StorageCapacity != true) return true;
        return _storage.Capacities.List().Any(c => c.StorageClassName == storageClass.Name
            && (c.MaximumVolumeSize ?? c.Capacity) is { } most && most >= claim.RequestedStorage
            && Selector.From(c.NodeTopology).Matches(node.Labels));
    }
}
