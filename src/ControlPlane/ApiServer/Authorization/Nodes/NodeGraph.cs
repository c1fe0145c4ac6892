using System.Runtime.CompilerServices;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Nodes;

/// <summary>Determines whether a node needs an object for the pods that are bound to it. Only the
/// references of each pod outlive the request, so a change to one pod causes no work for the others.</summary>
/// <param name="podsIn">The node's pods in a namespace.</param>
internal sealed class NodeGraph(Func<string, IEnumerable<StoredObject>> podsIn, ObjectSnapshot claims, ObjectSnapshot volumes)
{
    /// <summary>The references of each pod. Values are lazy so that concurrent requests decode a pod only once.</summary>
    private static readonly ConditionalWeakTable<StoredObject, Lazy<HashSet<(string Resource, string Name)>>> References = [];

    private readonly Dictionary<string, StoredObject[]> _pods = new(StringComparer.Ordinal);

    public bool Reaches(string resource, string ns, string name) => resource switch
    {
        "persistentvolumes" => volumes.Find(ns, name) is { } volume && IsMounted(volume.As<PersistentVolume>()),
        _ when ns.Length == 0 => false,
        "pods" => PodsIn(ns).Any(pod => pod.Name == name),
        _ => PodsIn(ns).Any(pod => References.GetValue(pod, p => new(() => ReferencesOf(p))).Value.Contains((resource, name)))
            || (resource == "secrets" && IsMountSecret(ns, name)),
    };

    private StoredObject[] PodsIn(string ns) => _pods.GetValueOrDefault(ns) ?? (_pods[ns] = [.. podsIn(ns)]);

    private static HashSet<(string, string)> ReferencesOf(StoredObject stored)
    {
        var pod = stored.ToObject().As<Pod>();
        // A mirror pod represents a pod that the node runs by itself; it must not give access to secrets.
        return MirrorPod.Is(pod) ? [] : [.. PodReferences.Of(pod).Select(r => (r.Resource, r.Name))];
    }

    // Users choose the name in their claim, so the volume has to name the claim too.
    private bool IsMounted(PersistentVolume volume) => volume.Spec?.ClaimRef is { Namespace: { } ns, Name: { } name }
        && claims.Find(ns, name)?.As<PersistentVolumeClaim>() is { } claim
        && claim.Spec?.VolumeName == volume.Name && volume.IsReservedFor(claim) && Reaches("persistentvolumeclaims", ns, name);

    private bool IsMountSecret(string ns, string name) => volumes.Readable.Range().Select(v => v.As<PersistentVolume>()).Any(volume =>
        volume.Spec is { ClaimRef: { } claim } spec
        && MountSecrets(spec).Any(s => s.Name == name && (string.IsNullOrEmpty(s.Namespace) ? claim.Namespace : s.Namespace) == ns)
        && IsMounted(volume));

    // The secrets that the node needs to mount the volume, without those that only the controller needs.
    private static IEnumerable<(string? Namespace, string? Name)> MountSecrets(PersistentVolumeSpec volume)
    {
        if (volume.AzureFile is { } file) yield return (file.SecretNamespace, file.SecretName);
        if (volume.Storageos?.SecretRef is { } storage) yield return (storage.Namespace, storage.Name);
        foreach (var secret in (SecretReference?[])[
            volume.Csi?.NodePublishSecretRef, volume.Csi?.NodeStageSecretRef, volume.Csi?.NodeExpandSecretRef, volume.Cephfs?.SecretRef,
            volume.Cinder?.SecretRef,
            volume.FlexVolume?.SecretRef, volume.Rbd?.SecretRef, volume.ScaleIO?.SecretRef, volume.Iscsi?.SecretRef])
        {
            if (secret is not null) yield return (secret.Namespace, secret.Name);
        }
    }
}
