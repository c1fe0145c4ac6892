using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Nodes;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Admission;

/// <summary>NodeRestriction, and what MiniKube refuses a node besides, so that a stolen one harms only its own pods.</summary>
public sealed class StolenNodes(NodeRestriction restriction) : IValidatingAdmission
{
    public static readonly Limit Mirrors = new("mirror-pods-per-node", ApiLimits.MirrorPods, "pods")
    {
        Rule = "The mirror pods that one node creates, in all namespaces together. More get 403.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit ClaimStatus = new("claim-status-by-a-node", 8 * 1024, "bytes")
    {
        Rule = "The status of a claim, as a node writes it. More gets 403.",
        InKubernetes = "Only the size of the object is limited.",
    };

    public string Name => restriction.Name;

    public bool Handles(AdmissionOperation operation) => restriction.Handles(operation);

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        var a = attributes;
        if (QuotaUsage.IsEvent(a.Resource.Type.GroupResource) && NodeIdentity.ActsForNode(a.User, a.Namespace)) CheckEvent(a);
        if (NodeIdentity.IsNode(a.User) || a.User.Name == NodeIdentity.LocalProvisioner) CheckApply(a);
        if (a.User.Name == NodeIdentity.LocalProvisioner) await LocalVolumes.CheckAsync(a, cancellationToken);
        if (NodeIdentity.NameOf(a.User) is not { } node) return;
        await restriction.ValidateAsync(a, cancellationToken);
        switch ((a.Resource.Group, a.Resource.Resource, a.Subresource, a.Operation))
        {
            case ("", "pods", "", AdmissionOperation.Create):
                if (await CountAsync(a.Context.Objects, node, cancellationToken) >= Mirrors.Max)
                    throw a.Forbidden(Mirrors.Refuse($"node \"{node}\" can have at most {Mirrors.Max} mirror pods"));
                break;
            case ("", "pods", "" or "eviction", _): await CheckDeletionAsync(a, node, cancellationToken); break;
            case ("", "pods", "status", _):
                CheckPodStatus(a, node);
                await PodAddresses.CheckAsync(a, node, cancellationToken);
                break;
            case ("", "nodes", _, not AdmissionOperation.Delete): CheckNode(a, node); break;
            case ("", "persistentvolumeclaims", _, _): CheckClaimStatus(a, node); break;
        }

        // A finalizer would keep a deleted pod, and with it the node's access to its Secrets.
        if (AddsFinalizer(a)) throw a.Forbidden($"node \"{node}\" cannot add finalizers");
        RepeatedKeys.Check(a, node);
    }

    // Applies can add any number of field managers, until an object is too large for its owner to write. They could also give a Node's
    // taints and labels to an administrator's field manager, whose next apply would remove them.
    private static void CheckApply(AdmissionAttributes a)
    {
        if (a.Context.IsApply && (a.Resource.Group, a.Resource.Resource, a.Subresource) is not ("", "nodes", "status"))
            throw a.Forbidden("a node can only use server-side apply for the status of its Node");
    }

    // Nodes can write Events in every namespace, and a finalizer would block the deletion of the namespace.
    private static void CheckEvent(AdmissionAttributes a)
    {
        if (AddsFinalizer(a)) throw a.Forbidden("a node, or a pod in another namespace, cannot add finalizers to an event");
    }

    private static bool AddsFinalizer(AdmissionAttributes a) =>
        a.Object?.Metadata.Finalizers?.Except(a.OldObject?.Metadata.Finalizers ?? [], StringComparer.Ordinal).Any() == true;

    private static async ValueTask<int> CountAsync(IObjectReader objects, string node, CancellationToken cancellationToken)
    {
        var pods = objects.Resource("", "pods");
        var own = new ObjectFilter(pods, "", Selector.Everything, FieldSelector.Equal("spec.nodeName", node));
        return own.Select((await objects.FreshSnapshotAsync(pods, cancellationToken)).Items)
            .Count(pod => MirrorPod.Is(pod.As<Pod>()));
    }

    private static async ValueTask CheckDeletionAsync(AdmissionAttributes a, string node, CancellationToken cancellationToken)
    {
        var verb = a.Subresource.Length == 0 ? "delete" : "evict";
        var pod = a.Subresource.Length == 0 && a.OldObject is { } old ? old
            : await a.Context.Objects.GetFreshAsync(a.Context.Objects.Resource("", "pods"), a.Namespace, a.Name, cancellationToken);
        if (pod is null) return;

        // A deleted pod counts toward quotas, and its tokens are valid, until its grace period is over.
        var options = a.Subresource.Length == 0 ? a.Context.DeleteOptions : a.Object!.As<Eviction>().DeleteOptions;
        if (options?.GracePeriodSeconds > pod.As<Pod>().SpecGracePeriodSeconds)
            throw a.Forbidden($"node \"{node}\" cannot {verb} a pod with a grace period longer than the pod's own");
        // These policies add a finalizer, and an orphaned claim would never be deleted.
        if (options is { OrphanDependents: true } or { PropagationPolicy: "Orphan" or "Foreground" })
            throw a.Forbidden($"node \"{node}\" can only {verb} a pod with the Background propagation policy");
        // An explicit policy replaces the one that the pod's owner has chosen.
        if (options is { OrphanDependents: not null } or { PropagationPolicy: not null }
            && pod.Metadata.Finalizers.Any(f => f is DeleteSteps.Orphan or DeleteSteps.Foreground))
            throw a.Forbidden($"node \"{node}\" cannot remove finalizers by setting a propagation policy");
    }

    private static void CheckPodStatus(AdmissionAttributes a, string node)
    {
        var (pod, old) = (a.Object!.As<Pod>(), a.OldObject!.As<Pod>());
        // By changing the last applied configuration, a node could make an administrator's next apply remove labels.
        if (!JsonEquality.Same(new ObjectMeta { Annotations = pod.Annotations }, new ObjectMeta { Annotations = old.Annotations }))
            throw a.Forbidden($"node \"{node}\" cannot update annotations through pod status");
        if ((old.Metadata?.Finalizers ?? []).Except(pod.Metadata?.Finalizers ?? [], StringComparer.Ordinal).Any())
            throw a.Forbidden($"node \"{node}\" cannot remove finalizers through pod status");
        // A terminated pod has released its quota, and would take it again without a check.
        if (old.IsTerminal && !pod.IsTerminal) throw a.Forbidden($"node \"{node}\" cannot restart a pod that has terminated");
    }

    private static void CheckNode(AdmissionAttributes a, string node)
    {
        var (now, old) = (a.Object!.As<Node>(), a.OldObject?.As<Node>() ?? new Node());
        // The other nodes route whole ranges by this.
        if (OwnNode.Differ(now, old, s => new NodeSpec { PodCIDRs = s?.PodCIDRs }))
            throw a.Forbidden($"node \"{node}\" is not allowed to set podCIDRs");
        // An administrator's next client-side apply removes the labels and taints that this annotation names.
        if (now.Annotations.GetValueOrDefault(WellKnownLabels.LastApplied)
            != old.Annotations.GetValueOrDefault(WellKnownLabels.LastApplied))
            throw a.Forbidden($"node \"{node}\" is not allowed to modify the annotation {WellKnownLabels.LastApplied}");
        // Local volumes select their node by this label.
        var hostname = now.Labels.GetValueOrDefault(WellKnownLabels.Hostname);
        if (hostname is not null && hostname != a.ObjectName && hostname != old.Labels.GetValueOrDefault(WellKnownLabels.Hostname))
            throw a.Forbidden($"node \"{a.ObjectName}\" can only set the label {WellKnownLabels.Hostname} to its own name");
    }

    private static void CheckClaimStatus(AdmissionAttributes a, string node)
    {
        if (!JsonEquality.Same(Allocated(a.Object!), Allocated(a.OldObject!)))
            throw a.Forbidden($"node \"{node}\" is not allowed to update fields other than status.quantity and status.conditions");
        // The size limit of a namespace does not apply to this write, but would keep the claim's owner from changing it afterwards.
        if (StatusSize(a.Object!) > Math.Max(ClaimStatus.Max, StatusSize(a.OldObject!)))
            throw a.Forbidden(ClaimStatus.Refuse($"node \"{node}\" cannot make the status of a claim larger than {ClaimStatus.Max} bytes"));

        static int StatusSize(ApiObject obj) => ApiJson.Serialize(obj.As<PersistentVolumeClaim>().Status).Length;

        static PersistentVolumeClaimStatus Allocated(ApiObject obj) =>
            new() { AllocatedResources = obj.As<PersistentVolumeClaim>().Status?.AllocatedResources };
    }
}
