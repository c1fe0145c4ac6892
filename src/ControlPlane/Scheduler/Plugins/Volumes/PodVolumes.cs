using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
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
    private const string NotReachable = "node(s) didn't match PersistentVolume's node affinity";
    private const string NoneAvailable = "node(s) didn't find available persistent volumes to bind";
    private const string NotEnoughStorage = "node(s) did not have enough free storage";
    private const string NoSuchVolume = "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)";
    private const string NoProvisioner = "kubernetes.io/no-provisioner";
    private readonly StorageObjects _storage;
    private readonly IReadOnlyList<PersistentVolume?> _bound;

    // Claims that already have a node come first, and then the smallest. The volumes that fit each claim are found once for all nodes.
    private readonly IReadOnlyList<(PersistentVolumeClaim Claim, IReadOnlyList<PersistentVolume> Volumes)> _unbound;

    /// <param name="unbound">Claims whose class waits for the first consumer.</param>
    public PodVolumes(StorageObjects storage, ClusterSnapshot snapshot, IEnumerable<PersistentVolumeClaim> bound,
        IReadOnlyCollection<PersistentVolumeClaim> unbound)
    {
        (_storage, Snapshot) = (storage, snapshot);
        _bound = [.. bound.Select(c => snapshot.Storage.Volumes.Get(c.Spec!.VolumeName!))];
        var volumes = unbound.Count == 0 ? [] : snapshot.Storage.Volumes.List().ToList();
        _unbound = [.. unbound.OrderBy(c => SelectedNodeOf(c) is null ? c.RequestedStorage : Quantity.Zero)
            .Select(c => (c, Candidates(c, volumes)))];
    }

    public ClusterSnapshot Snapshot { get; }

    public bool HasUnbound => _unbound.Count > 0;

    /// <summary>Whether the node can have the volumes.</summary>
    public PluginStatus Check(Node node) => Choose(node, []);

    /// <summary>The plan for a node, or the reason why there is none. It copies claims, so call it only for the chosen node.</summary>
    public (VolumePlan? Plan, PluginStatus Status) PlanFor(Node node)
    {
        var chosen = new Dictionary<string, PersistentVolumeClaim>(StringComparer.Ordinal);
        if (Choose(node, chosen) is { IsSuccess: false } rejection) return (null, rejection);
        var reserved = chosen.Select(c => Reserve(Snapshot.Storage.Volumes.Get(c.Key)!, c.Value));
        var provisioned = _unbound.Select(u => u.Claim).ExceptBy(chosen.Values.Select(c => c.Name), c => c.Name, StringComparer.Ordinal);
        return (new VolumePlan(node, [.. reserved], [.. provisioned.Select(c => SelectNode(c, node))]), PluginStatus.Success);
    }

    /// <summary>For each storage class, the percentage that the claims request: of the existing volumes that they would get on the node,
    /// or if there are none, of the capacity that their driver has published.</summary>
    public List<long> Utilizations(Node node)
    {
        var chosen = new Dictionary<string, PersistentVolumeClaim>(StringComparer.Ordinal);
        Choose(node, chosen);
        if (chosen.Count > 0)
        {
            return [.. chosen.GroupBy(c => c.Value.StorageClass).Select(ofClass =>
                Percent(ofClass.Select(c => c.Value), ofClass.Sum(c => Snapshot.Storage.Volumes.Get(c.Key)!.StorageCapacity.Value)))];
        }

        return
        [
            .. from ofClass in _unbound.Select(u => u.Claim).GroupBy(claim => claim.StorageClass)
               let room = RoomFor(ofClass.Last(), node)
               where room is not null
               select Percent(ofClass, room.Capacity?.Value ?? 0),
        ];

        static long Percent(IEnumerable<PersistentVolumeClaim> claims, long capacity) =>
            capacity == 0 ? 100 : (long)Math.Min(100, claims.Sum(claim => (decimal)claim.RequestedStorage.Value) * 100 / capacity);
    }

    /// <param name="chosen">Receives the claims that get an existing volume, by the name of the volume.</param>
    private PluginStatus Choose(Node node, Dictionary<string, PersistentVolumeClaim> chosen)
    {
        var ofUnbound = WhyNotBound(node, chosen);
        string[] reasons = ofUnbound is null ? [] : [ofUnbound];
        var drivers = _storage.Nodes.Get(node.Name);
        foreach (var volume in _bound)
        {
            if (volume is null) return PluginStatus.Unresolvable([.. reasons, NoSuchVolume]);
            if (!CsiMigration.IsReachable(volume, node, drivers))
                return PluginStatus.Unresolvable([NotReachable, .. reasons]) with { Kind = RejectionKind.VolumeAffinity };
        }

        return ofUnbound is null ? PluginStatus.Success : PluginStatus.Unresolvable(reasons);
    }

    private string? WhyNotBound(Node node, Dictionary<string, PersistentVolumeClaim> chosen)
    {
        if (_unbound.Any(u => SelectedNodeOf(u.Claim) is { } selected && selected != node.Name)) return NoneAvailable;
        foreach (var (claim, volumes) in _unbound)
        {
            if (volumes.FirstOrDefault(v => !chosen.ContainsKey(v.Name) && v.IsReachableFrom(node)) is { } found)
                chosen[found.Name] = claim;
            else if (WhyNotProvisioned(claim, node) is { } problem) return problem;
        }

        return null;
    }

    private static string? SelectedNodeOf(PersistentVolumeClaim claim) =>
        claim.Annotations.GetValueOrDefault(VolumeAnnotations.SelectedNode);

    /// <summary>The smallest first, whatever their access modes.</summary>
    private static IReadOnlyList<PersistentVolume> Candidates(PersistentVolumeClaim claim, IEnumerable<PersistentVolume> volumes)
    {
        if (SelectedNodeOf(claim) is not null) return [];
        var usable = volumes.Where(v => v.StorageClass == claim.StorageClass)
            .Where(v => v.Spec?.ClaimRef is null || (v.IsReservedFor(claim) && !v.IsProvisionedFor(claim)));
        return [.. VolumeMatch.Candidates(claim, [.. usable]).OrderBy(v => v.StorageCapacity)];
    }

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
        return !PublishesCapacity(claim) || RoomFor(claim, node) is not null ? null : NotEnoughStorage;
    }

    /// <summary>Only drivers that publish their capacity can be out of storage.</summary>
    private bool PublishesCapacity(PersistentVolumeClaim claim) => Snapshot.Storage.Classes.Get(claim.StorageClass) is { } storageClass
        && _storage.Drivers.Get(storageClass.Provisioner)?.Spec?.StorageCapacity == true;

    private CSIStorageCapacity? RoomFor(PersistentVolumeClaim claim, Node node) => !PublishesCapacity(claim) ? null
        : _storage.Capacities.List().FirstOrDefault(c => c.StorageClassName == claim.StorageClass
            && (c.MaximumVolumeSize ?? c.Capacity) is { } most && most >= claim.RequestedStorage
            && Selector.From(c.NodeTopology).Matches(node.Labels));
}
