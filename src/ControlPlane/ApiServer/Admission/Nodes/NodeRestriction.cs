using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Admission.Nodes;

/// <summary>
/// Restricts the writes of a kubelet to its own node, the pods bound to it, and its own lease; the node authorizer restricts its reads.
/// </summary>
public sealed class NodeRestriction(IAuthorizer authorizer) : IValidatingAdmission
{
    public const string PluginName = "NodeRestriction";
    private const string LeaseNamespace = "kube-node-lease";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) =>
        operation is AdmissionOperation.Create or AdmissionOperation.Update or AdmissionOperation.Delete;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (NodeIdentity.NameOf(a.User) is not { } node) return;
        if (node.Length == 0) throw a.Forbidden($"could not determine node from user \"{a.User.Name}\"");
        switch ((a.Resource.Group, a.Resource.Resource, a.Subresource))
        {
            case ("", "pods", ""): await PodAsync(a, node, cancellationToken); break;
            case ("", "pods", "status"): CheckPodStatus(a, node); break;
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
            case ("resource.k8s.io", "resourceslices", _): CheckSlice(a, node); break;
            case ("certificates.k8s.io", "certificatesigningrequests", ""): CheckSigningRequest(a, node); break;
            case ("certificates.k8s.io", "podcertificaterequests", _):
                await new PodCertificateRequests(a, node, authorizer).CheckAsync(cancellationToken);
                break;
        }
    }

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
    private static void CheckPodStatus(AdmissionAttributes a, string node)
    {
        var (pod, old) = (a.Object!.As<Pod>(), a.OldObject!.As<Pod>());
        if (old.Spec?.NodeName != node)
            throw a.Forbidden($"node \"{node}\" can only update pod status for pods with spec.nodeName set to itself");
        if (!JsonEquality.Same(new ObjectMeta { Labels = pod.Labels }, new ObjectMeta { Labels = old.Labels }))
            throw a.Forbidden($"node \"{node}\" cannot update labels through pod status");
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
                    AllocatedResources = null,
                    AllocatedResourceStatuses = null,
                },
            };
        }
    }

    private static void CheckSlice(AdmissionAttributes a, string node)
    {
        if ((a.OldObject ?? a.Object)?.As<ResourceSlice>().Spec?.NodeName == node) return;
        var verb = a.Operation switch { AdmissionOperation.Create => "create", AdmissionOperation.Delete => "delete", _ => "update" };
        throw a.Forbidden($"can only {verb} ResourceSlice with the same NodeName as the requesting node");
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
        a.Context.AdmittedUid = pod.Metadata.Uid;
    }

    private static void DemandOwnName(AdmissionAttributes a, string node, string what)
    {
        if (a.ObjectName != node) throw a.Forbidden($"can only access {what} with the same name as the requesting node");
    }
}
