using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;

namespace MiniKube.ControlPlane.ApiServer.Admission.Nodes;

/// <summary>
/// Restricts the writes of a kubelet to its own node, the pods bound to it, and its own lease; the node authorizer restricts its reads.
/// </summary>
public sealed class NodeRestriction(IAuthorizer authorizer) : IValidatingAdmission
{
    public const string PluginName = "NodeRestriction";
    private const string LeaseNamespace = "kube-node-lease";
    private const int ClaimStatusBytes = 8 * 1024;

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) =>
        operation is AdmissionOperation.Create or AdmissionOperation.Update or AdmissionOperation.Delete;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (QuotaUsage.IsEvent(a.Resource.Type.GroupResource) && NodeIdentity.ActsForNode(a.User, a.Namespace)) CheckEvent(a);
        if (NodeIdentity.IsNode(a.User) || a.User.Name == LocalVolumes.Provisioner) CheckApply(a);
        if (a.User.Name == LocalVolumes.Provisioner) await LocalVolumes.CheckAsync(a, cancellationToken);
        if (NodeIdentity.NameOf(a.User) is not { } node) return;
        if (node.Length == 0) throw a.Forbidden($"could not determine node from user \"{a.User.Name}\"");
        switch ((a.Resource.Group, a.Resource.Resource, a.Subresource))
        {
            case ("", "pods", ""): await PodAsync(a, node, cancellationToken); break;
            case ("", "pods", "status"):
                CheckPodStatus(a, node);
                await PodAddresses.CheckAsync(a, node, cancellationToken);
                break;
            case ("", "pods", "eviction"): await DemandOwnPodAsync(a, node, "evict", cancellationToken); break;
            case ("", "pods", _):
                throw a.Forbidden($"unexpected pod subresource \"{a.Subresource}\", only 'status' and 'eviction' are allowed");
            case ("", "nodes", _): OwnNode.Check(a, node); break;
            case ("", "persistentvolumeclaims", _): CheckClaimStatus(a, node); break;
            case ("", "serviceaccounts", "token"): await new PodTokens(a, node, authorizer).CheckAsync(cancellationToken); break;
            case ("coordination.k8s.io", "leases", _):
                if (a.Namespace != LeaseNamespace)
                    throw a.Forbidden($"can only access leases in the \"{LeaseNamespace}\" system namespace");
                DemandOwnName(a, node, "node lease");
                break;
            case ("storage.k8s.io", "csinodes", _): DemandOwnName(a, node, "CSINode"); break;
            case ("certificates.k8s.io", "certificatesigningrequests", ""): CheckSigningRequest(a, node); break;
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

    private static async ValueTask PodAsync(AdmissionAttributes a, string node, CancellationToken cancellationToken)
    {
        switch (a.Operation)
        {
            case AdmissionOperation.Create: await MirrorPods.CheckAsync(a, node, cancellationToken); break;
            case AdmissionOperation.Delete: await DemandOwnPodAsync(a, node, "delete", cancellationToken); break;
            default:
                throw a.Forbidden(
                $"unexpected operation \"{a.Operation.ToString().ToUpperInvariant()}\", node \"{node}\" can only create and delete mirror pods");
        }
    }

    // A pod's labels decide which Services and policies select it; claim statuses decide which claims its node may read.
    // A terminated pod has released its quota, and would take it again without a check.
    private static void CheckPodStatus(AdmissionAttributes a, string node)
    {
        var (pod, old) = (a.Object!.As<Pod>(), a.OldObject!.As<Pod>());
        if (old.Spec?.NodeName != node)
            throw a.Forbidden($"node \"{node}\" can only update pod status for pods with spec.nodeName set to itself");
        if (!JsonEquality.Same(new ObjectMeta { Labels = pod.Labels }, new ObjectMeta { Labels = old.Labels }))
            throw a.Forbidden($"node \"{node}\" cannot update labels through pod status");
        // By changing the last applied configuration, a node could make an administrator's next apply remove labels.
        if (!JsonEquality.Same(new ObjectMeta { Annotations = pod.Annotations }, new ObjectMeta { Annotations = old.Annotations }))
            throw a.Forbidden($"node \"{node}\" cannot update annotations through pod status");
        if ((old.Metadata?.Finalizers ?? []).Except(pod.Metadata?.Finalizers ?? [], StringComparer.Ordinal).Any())
            throw a.Forbidden($"node \"{node}\" cannot remove finalizers through pod status");
        if (old.IsTerminal && !pod.IsTerminal) throw a.Forbidden($"node \"{node}\" cannot restart a pod that has terminated");
        foreach (var (claims, what) in (ReadOnlySpan<(Func<PodStatus?, PodStatus>, string)>)[
            (s => new PodStatus { ResourceClaimStatuses = s?.ResourceClaimStatuses }, "resource claim statuses"),
            (s => new PodStatus { ExtendedResourceClaimStatus = s?.ExtendedResourceClaimStatus }, "extended resource claim status"),
            (s => new PodStatus { NodeAllocatableResourceClaimStatuses = s?.NodeAllocatableResourceClaimStatuses },
                "node allocatable resource claim statuses")])
        {
            if (!JsonEquality.Same(claims(pod.Status), claims(old.Status))) throw a.Forbidden($"node \"{node}\" cannot update {what}");
        }
    }

    private static void CheckClaimStatus(AdmissionAttributes a, string node)
    {
        if (a.Subresource != "status" || a.Operation != AdmissionOperation.Update) throw a.Forbidden("may only update PVC status");
        if (!JsonEquality.Same(Rest(a.Object!), Rest(a.OldObject!)))
            throw a.Forbidden($"node \"{node}\" is not allowed to update fields other than status.quantity and status.conditions");
        // The size limit of a namespace does not apply to this write, but would keep the claim's owner from changing it afterwards.
        if (StatusSize(a.Object!) > Math.Max(ClaimStatusBytes, StatusSize(a.OldObject!)))
            throw a.Forbidden($"node \"{node}\" cannot make the status of a claim larger than {ClaimStatusBytes} bytes");

        static int StatusSize(ApiObject obj) => ApiJson.Serialize(obj.As<PersistentVolumeClaim>().Status).Length;

        static PersistentVolumeClaim Rest(ApiObject obj)
        {
            var claim = obj.As<PersistentVolumeClaim>();
            return claim with
            {
                Metadata = (claim.Metadata ?? new ObjectMeta()) with { ResourceVersion = null, ManagedFields = null },
                Status = (claim.Status ?? new PersistentVolumeClaimStatus()) with
                {
                    Capacity = null,
                    Conditions = null,
                    AllocatedResourceStatuses = null,
                },
            };
        }
    }

    private static void CheckSigningRequest(AdmissionAttributes a, string node)
    {
        if (a.Operation != AdmissionOperation.Create
            || a.Object!.As<CertificateSigningRequest>().Spec is not { SignerName: var signer, Request: var request }
            || signer is not (CertificateSigners.KubeletClient or CertificateSigners.KubeletServing))
            return;
        if (SigningRequest.Parse(request).CommonName != CertificateSigners.NodeUserPrefix + node)
            throw a.Forbidden($"can only create a node CSR with CN={CertificateSigners.NodeUserPrefix}{node}");
    }

    private static async ValueTask DemandOwnPodAsync(AdmissionAttributes a, string node, string verb, CancellationToken cancellationToken)
    {
        var pod = a.Subresource.Length == 0 && a.OldObject is { } old ? old
            : await a.Context.Objects.GetFreshAsync(a.Context.Objects.Resource("", "pods"), a.Namespace, a.Name, cancellationToken)
                ?? throw ApiErrors.NotFound(new GroupResource("", "pods"), a.Name);
        if (pod.As<Pod>().Spec?.NodeName != node)
            throw a.Forbidden($"node \"{node}\" can only {verb} pods with spec.nodeName set to itself");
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
        a.Context.AdmittedUid = pod.Metadata.Uid;
    }

    private static void DemandOwnName(AdmissionAttributes a, string node, string what)
    {
        if (a.ObjectName != node) throw a.Forbidden($"can only access {what} with the same name as the requesting node");
    }
}
