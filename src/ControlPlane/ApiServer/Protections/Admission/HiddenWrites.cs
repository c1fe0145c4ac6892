using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Protections;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Protections.Admission;

/// <summary>A namespace can hide from all webhooks the writes in which components record the state of the cluster. A webhook that changes,
/// refuses or delays these makes that record wrong, which affects other namespaces: it can keep the address of an ended pod, for
/// example.</summary>
internal static class HiddenWrites
{
    public const string Annotation = NamespaceAnnotations.HideSystemWrites;

    /// <summary>Other writes of components, such as creating a pod, are made on behalf of users and stay visible.</summary>
    public static bool Contains(AdmissionAttributes a, RequestNamespace space) =>
        (RecordsState(a) || FinishesPodDeletion(a)) && Callers.IsComponent(a.User)
        && space.Object?.As<Namespace>().Annotations.GetValueOrDefault(Annotation) == "true";

    private static bool RecordsState(AdmissionAttributes a) =>
        (a.Resource, a.Subresource) is ({ IsCustom: false }, "status" or "binding" or "token")
            or ({ IsCustom: false, Resource: "endpoints" or "endpointslices" or "events" or "bindings" }, _);

    /// <summary>A kubelet sends statuses and these deletions from one queue, so delaying one delays the others.</summary>
    private static bool FinishesPodDeletion(AdmissionAttributes a) =>
        a is { Operation: AdmissionOperation.Delete, OldObject.Metadata.IsBeingDeleted: true } && a.Is("", "pods");
}
