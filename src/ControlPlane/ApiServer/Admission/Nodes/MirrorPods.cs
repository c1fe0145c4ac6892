using MiniKube.ControlPlane.ApiServer.Authorization.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission.Nodes;

/// <summary>Mirror pods are the only pods a node may create: copies of those it runs from its own files. They belong to the node and refer
/// to no other objects, since a node may read whatever its pods refer to.</summary>
internal static class MirrorPods
{
    public static async ValueTask CheckAsync(AdmissionAttributes a, string node, CancellationToken cancellationToken)
    {
        var pod = a.Object!.As<Pod>();
        if (!MirrorPod.Is(pod))
            throw a.Forbidden(
                $"pod does not have \"{MirrorPod.Annotation}\" annotation, node \"{node}\" can only create mirror pods");
        if (pod.Spec?.NodeName != node) throw a.Forbidden($"node \"{node}\" can only create pods with spec.nodeName set to itself");
        await OwnerAsync(a, node, pod.Metadata?.OwnerReferences ?? [], cancellationToken);
        if (PodReferences.Of(pod).FirstOrDefault() is { Resource: { } referenced })
            throw a.Forbidden($"node \"{node}\" can not create pods that reference {referenced}");
    }

    private static async ValueTask OwnerAsync(AdmissionAttributes a, string node, IReadOnlyList<OwnerReference> owners,
        CancellationToken cancellationToken)
    {
        if (owners.Count > 1) throw a.Forbidden($"node \"{node}\" can only create pods with a single owner reference set to itself");
        if (owners is not [{ ApiVersion: "v1", Kind: "Node" } owner] || owner.Name != node)
            throw a.Forbidden($"node \"{node}\" can only create pods with an owner reference set to itself");
        if (owner.Controller != true)
            throw a.Forbidden($"node \"{node}\" can only create pods with a controller owner reference set to itself");
        if (owner.BlockOwnerDeletion == true) throw a.Forbidden($"node \"{node}\" must not set blockOwnerDeletion on an owner reference");
        var found = await a.Context.Objects.GetFreshAsync(a.Context.Objects.Resource("", "nodes"), "", node, cancellationToken);
        var uid = found?.Metadata.Uid ?? "";
        if (owner.Uid != uid) throw a.Forbidden($"node {node} UID mismatch: expected {owner.Uid} got {uid}");
    }
}
