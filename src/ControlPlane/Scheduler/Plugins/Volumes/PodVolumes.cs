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

    // The smallest claims choose first. Each claim has its own list of volumes, because most volumes never fit.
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

    /// <summary>The plan for a node, or the reasons why the node cannot have the volumes.</summary>
    public (VolumePlan? Plan, IReadOnlyList<string> Reasons) PlanFor(Node node)
    {
        if (_bound.Contains(null)) return (null, [NoSuchVolume]);
        var isReachable = _bound.All(v => v!.IsReachableFrom(node));
        var (reserved, provisioned) = (new List<PersistentVolume>(), new List<PersistentVolumeClaim>());
        string? problem = null;
        foreach (var (claim, volumes) in _unbound)
        {
            var isOffered = claim.Annotations.TryGetValue(VolumeAnnotations.SelectedNode, out var selected);
            var found = isOffered ? null : VolumeMatch.Find(claim, Left(volumes, reserved), node);
            if (isOffered && selected != node.Name) problem = NoneAvailable;
            else if (found is not null) reserved.Add(Reserve(found, claim));
            else if (WhyNotProvisioned(claim, node) is { } why) problem = why;
            else provisioned.Add(SelectNode(claim, node));
            if (problem is not null) break;
        }

        if (isReachable && problem is null) return (new VolumePlan(node, reserved, provisioned), []);
        return (null, isReachable ? [problem!] : problem is null ? [NotReachable] : [NotReachable, problem]);
    }

    private static IReadOnlyList<PersistentVolume> Candidates(PersistentVolumeClaim claim, IEnumerable<PersistentVolume> volumes) =>
        [.. volumes.Where(v => v.Spec?.ClaimRef is null
            ? VolumeMatch.WhyUnsuitable(claim, v) is null
            : v.IsReservedFor(claim) && !v.IsProvisionedFor(claim))];

    private static IReadOnlyCollection<PersistentVolume> Left(IReadOnlyList<PersistentVolume> volumes, List<PersistentVolume> taken) =>
        taken.Count == 0 ? volumes : [.. volumes.Where(v => !taken.Exists(t => t.Name == v.Name))];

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
