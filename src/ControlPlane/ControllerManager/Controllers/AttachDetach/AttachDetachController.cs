using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.AttachDetach;

/// <summary>Says to which nodes CSI volumes are to be attached: it creates and deletes VolumeAttachments, and the attacher of the driver
/// carries them out. Keys are nodes.</summary>
public sealed class AttachDetachController : KeyedController
{
    private const string ByNode = "node";
    private const string ByVolume = "volume";
    private const string ClaimNamespace = "mk.dev/claim-namespace";

    /// <summary>After this time, the volume of a node that is not ready is detached although it may still be mounted.</summary>
    private static readonly TimeSpan UnmountTimeout = TimeSpan.FromMinutes(6);

    private readonly ILister<Pod> _pods;
    private readonly ILister<Node> _nodes;
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<PersistentVolume> _volumes;
    private readonly ILister<CSIDriver> _drivers;
    private readonly ILister<VolumeAttachment> _attachments;

    /// <summary>Since when no pod needs an attachment whose volume is mounted, by its uid.</summary>
    private readonly ConcurrentDictionary<string, DateTimeOffset> _unneeded = new(StringComparer.Ordinal);

    /// <summary>Deleted nodes whose machines may still have volumes mounted.</summary>
    private readonly ConcurrentDictionary<string, Node> _deleted = new(StringComparer.Ordinal);

    public AttachDetachController(ControllerContext context)
        : base(context, "attachdetach-controller", workers: 1)
    {
        var (pods, nodes, attachments) = (Watch<Pod>().IndexByNode().IndexByClaim(), Watch<Node>(), Watch<VolumeAttachment>());
        attachments.AddIndex(ByNode, a => VolumeAttachments.IsName(a.Name) ? [a.Spec?.NodeName ?? ""] : []);
        attachments.AddIndex(ByVolume, a => [AttachmentPlan.VolumeOf(a)]);
        (_pods, _nodes, _attachments) = (pods.Lister, nodes.Lister, attachments.Lister);
        var (claims, volumes) = (Watch<PersistentVolumeClaim>(), Watch<PersistentVolume>());
        (_claims, _volumes, _drivers) = (claims.Lister, volumes.Lister, Watch<CSIDriver>().Lister);
        pods.AddHandler(PodChanged, (before, now) => { if (IsChanged(before, now)) PodChanged(now); }, PodChanged);
        // Usually claims are bound before a pod has a node, but the caches may show it in another order.
        claims.AddHandler(ClaimChanged, (_, c) => ClaimChanged(c));
        volumes.AddHandler(VolumeChanged, (_, v) => VolumeChanged(v));
        nodes.AddHandler(n => Queue.Add(n.Name),
            (before, now) => { if (IsChanged(before, now)) Queue.Add(now.Name); }, NodeDeleted);
        attachments.AddHandler(a => Queue.Add(a.Spec?.NodeName ?? ""), AttachmentChanged, AttachmentDeleted);
        Watch<CSIDriver>().AddHandler(DriverChanged, deleted: DriverChanged);
        Resync(nodes, n => Queue.Add(n.Name));
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        var (node, attached) = (_nodes.Get(key), _attachments.ByIndex(ByNode, key));
        var needed = _pods.OnNode(key).Where(p => !p.IsTerminal).SelectMany(VolumesOf).DistinctBy(v => v.Name).ToList();
        if (node is not null || attached.Count == 0) _deleted.TryRemove(key, out _);
        if (needed.Count + attached.Count == 0 && node?.Status?.VolumesAttached is not { Count: > 0 }) return;
        var plan = PlanFor(node ?? _deleted.GetValueOrDefault(key));
        if (node is not null && plan.Detach.Count > 0)
        {
            // The cache may not show yet that the kubelet has mounted the volume.
            node = await Client.Resource<Node>().FindAsync(null, key, cancellationToken);
            plan = PlanFor(node);
        }

        // A volume that a pod needs again gets the whole time when the pod has gone.
        foreach (var attachment in attached.Except(plan.Mounted)) _unneeded.TryRemove(attachment.Uid, out _);
        VolumeAttachment[] detach = [.. plan.Detach, .. plan.Mounted.Where(a => HasTimedOut(key, node, a))];
        if (node is not null) await ReportAsync(node, attached.Except(detach), isDetaching: detach.Length > 0, cancellationToken);
        foreach (var attachment in detach) await DetachAsync(attachment, cancellationToken);
        var blocked = plan.Blocked.ToList();
        foreach (var volume in node is null ? [] : plan.Attach)
            if (!await TryAttachAsync(volume, key, cancellationToken)) blocked.Add(volume);
        ReportBlocked(key, blocked);

        AttachmentPlan PlanFor(Node? state) => AttachmentPlan.For(state, needed, [.. attached.Where(a => !IsLostButClaimed(a, key))],
            v => _attachments.ByIndex(ByVolume, v.Name).Any(a => a.Spec?.NodeName != key));
    }

    /// <summary>Whether a pod still needs the attachment although its PersistentVolume is missing, as while that is replaced.
    /// Any claim can name the volume, so only the namespace for which it was attached counts, if that is known.</summary>
    private bool IsLostButClaimed(VolumeAttachment attachment, string node) =>
        AttachmentPlan.VolumeOf(attachment) is { Length: > 0 } volume && _volumes.Get(volume) is null
        && _pods.OnNode(node).Any(pod => !pod.IsTerminal
            && attachment.Annotations.GetValueOrDefault(ClaimNamespace, pod.Namespace) == pod.Namespace
            && PodClaim.Of(pod).Any(c => _claims.Get(pod.Namespace, c.Name)?.Spec?.VolumeName == volume));

    /// <summary>The volumes of a pod that must be attached.</summary>
    private IEnumerable<PersistentVolume> VolumesOf(Pod pod) => PodClaim.Of(pod)
        .Select(c => _claims.Get(pod.Namespace, c.Name) is { } claim && c.IsOwned(claim, pod) ? claim : null)
        .Select(c => c?.Spec?.VolumeName is { Length: > 0 } name && _volumes.Get(name) is { } v && v.IsReservedFor(c) ? v : null)
        .OfType<PersistentVolume>()
        .Where(v => v.Spec?.Csi is { } csi && _drivers.Get(csi.Driver)?.Spec?.AttachRequired != false);

    private string NameInUse(VolumeAttachment attachment) =>
        _volumes.Get(AttachmentPlan.VolumeOf(attachment)) is { Spec.Csi: { } csi } volume && AttachmentPlan.IsFor(attachment, volume)
            ? VolumeAttachments.UniqueNameOf(csi.VolumeHandle, csi.Driver)
            : "";

    /// <summary>Asks the API server, because the cache may not show yet that the volume was attached to another node.</summary>
    private async Task<bool> TryAttachAsync(PersistentVolume volume, string node, CancellationToken cancellationToken)
    {
        var client = Client.Resource<VolumeAttachment>();
        if (AttachmentPlan.IsExclusive(volume))
        {
            var all = await client.ListAsync(null, null, cancellationToken);
            if (all.Items.Any(a => a.Spec?.NodeName != node && AttachmentPlan.IsSameDisk(a, volume))) return false;
        }

        try
        {
            await client.CreateAsync(NewAttachment(volume, node), cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // The cache does not show it yet.
        }

        return true;
    }

    private static VolumeAttachment NewAttachment(PersistentVolume volume, string node)
    {
        var csi = volume.Spec!.Csi!;
        return new VolumeAttachment
        {
            Metadata = new ObjectMeta
            {
                Name = VolumeAttachments.NameOf(csi.VolumeHandle, csi.Driver, node),
                Annotations = new Dictionary<string, string> { [ClaimNamespace] = volume.Spec.ClaimRef?.Namespace ?? "" },
            },
            Spec = new VolumeAttachmentSpec
            {
                Attacher = csi.Driver,
                NodeName = node,
                Source = new VolumeAttachmentSource { PersistentVolumeName = volume.Name },
            },
        };
    }

    private async Task DetachAsync(VolumeAttachment attachment, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Resource<VolumeAttachment>().DeleteAsync(null, attachment.Name,
                new DeleteOptions { Preconditions = new Preconditions { Uid = attachment.Uid } }, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It is gone already.
        }
    }

    /// <summary>Whether the kubelet had its time to unmount the volume and does not report any more. Otherwise it is looked at
    /// again.</summary>
    private bool HasTimedOut(string name, Node? node, VolumeAttachment attachment)
    {
        var since = _unneeded.GetOrAdd(attachment.Uid, SteadyNow);
        if (node is { IsReady: true }) return false;
        if (since + UnmountTimeout <= SteadyNow) return true;
        EnqueueAfter(name, since + UnmountTimeout - SteadyNow);
        return false;
    }

    /// <summary>Updates the node's <c>volumesAttached</c>. The kubelet mounts a volume only when it is listed there.</summary>
    /// <param name="isDetaching">If so, the write fails if the node has changed, because the kubelet may have begun to mount.</param>
    private async Task ReportAsync(Node node, IEnumerable<VolumeAttachment> attachments, bool isDetaching,
        CancellationToken cancellationToken)
    {
        string[] names = [.. attachments.Where(a => a is { IsBeingDeleted: false, Status.Attached: true })
            .Select(NameInUse)
            .Where(n => n.Length > 0)
            .Order(StringComparer.Ordinal)];
        if (names.SequenceEqual(ReportedBy(node), StringComparer.Ordinal)) return;
        var list = new JsonArray([.. names.Select(n => ApiJson.ToDocument(new AttachedVolume { Name = n }))]);
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = node.Uid },
            ["status"] = new JsonObject { ["volumesAttached"] = names.Length > 0 ? list : null },
        };
        if (isDetaching) patch["metadata"]!["resourceVersion"] = node.ResourceVersion;
        await Client.Resource<Node>().PatchAsync(null, node.Name, PatchKind.Merge, patch, "status", cancellationToken);
    }

    private void ReportBlocked(string node, List<PersistentVolume> volumes)
    {
        if (volumes.Count == 0) return;
        foreach (var (pod, volume) in UsersOf(node, volumes))
        {
            var others = _attachments.ByIndex(ByVolume, volume.Name).Select(a => a.Spec?.NodeName ?? "").Where(other => other != node);
            Pod[] users = [.. others.SelectMany(other => UsersOf(other, [volume])).Select(user => user.Pod)];
            Events.Event(pod, "Warning", "FailedAttachVolume", AttachmentPlan.MultiAttachError(volume, users));
        }
    }

    private IEnumerable<(Pod Pod, PersistentVolume Volume)> UsersOf(string node, IReadOnlyCollection<PersistentVolume> volumes) =>
        from pod in _pods.OnNode(node)
        where !pod.IsTerminal
        from volume in VolumesOf(pod)
        where volumes.Any(v => v.Name == volume.Name)
        select (pod, volume);

    private void PodChanged(Pod pod)
    {
        if (pod.Spec?.NodeName is { Length: > 0 } node && PodClaim.Of(pod).Count > 0) Queue.Add(node);
    }

    private void ClaimChanged(PersistentVolumeClaim claim)
    {
        foreach (var pod in _pods.Naming(claim)) PodChanged(pod);
    }

    private void VolumeChanged(PersistentVolume volume)
    {
        if (volume.Spec is { Csi: not null, ClaimRef: { } claim } && _claims.Get(claim.Namespace, claim.Name ?? "") is { } bound)
            ClaimChanged(bound);
    }

    private void DriverChanged(CSIDriver driver)
    {
        foreach (var volume in _volumes.List().Where(v => v.Spec?.Csi?.Driver == driver.Name)) VolumeChanged(volume);
    }

    private static IEnumerable<string> ReportedBy(Node node) => (node.Status?.VolumesAttached ?? []).Select(v => v.Name);

    private static bool IsChanged(Pod before, Pod now) =>
        before.Spec?.NodeName != now.Spec?.NodeName || before.IsTerminal != now.IsTerminal;

    private static bool IsChanged(Node before, Node now) =>
        !(before.Status?.VolumesInUse ?? []).SequenceEqual(now.Status?.VolumesInUse ?? [], StringComparer.Ordinal)
            || !ReportedBy(before).SequenceEqual(ReportedBy(now), StringComparer.Ordinal)
            || (before.Spec?.Taints?.Count ?? 0) != (now.Spec?.Taints?.Count ?? 0);

    private void NodeDeleted(Node node)
    {
        _deleted[node.Name] = node;
        Queue.Add(node.Name);
    }

    private void AttachmentChanged(VolumeAttachment before, VolumeAttachment now)
    {
        var node = now.Spec?.NodeName ?? "";
        Queue.Add(node);
        var error = now.Status?.AttachError?.Message;
        var isAttached = now.Status?.Attached == true && before.Status?.Attached != true;
        var hasFailed = error is not null && error != before.Status?.AttachError?.Message;
        if (!(isAttached || hasFailed) || _volumes.Get(AttachmentPlan.VolumeOf(now)) is not { } changed) return;
        var (type, reason, message) = isAttached
            ? ("Normal", "SuccessfulAttachVolume", $"AttachVolume.Attach succeeded for volume \"{changed.Name}\" ")
            : ("Warning", "FailedAttachVolume", $"AttachVolume.Attach failed for volume \"{changed.Name}\" : {error}");
        foreach (var (pod, _) in UsersOf(node, [changed])) Events.Event(pod, type, reason, message);
    }

    private void AttachmentDeleted(VolumeAttachment attachment)
    {
        _unneeded.TryRemove(attachment.Uid, out _);
        Queue.Add(attachment.Spec?.NodeName ?? "");
        // Pods on other nodes may be waiting for the volume.
        foreach (var volume in _volumes.List().Where(v => AttachmentPlan.IsSameDisk(attachment, v))) VolumeChanged(volume);
    }
}
