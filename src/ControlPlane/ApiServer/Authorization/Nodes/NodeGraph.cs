using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Nodes;

/// <summary>Which pods, secrets, config maps, claims, volumes and service accounts a node needs for the pods bound to it. Immutable;
/// rebuilt after pods, claims or volumes have changed, when the node next requests one of these.</summary>
internal sealed class NodeGraph
{
    private readonly HashSet<(string Resource, string Namespace, string Name)> _edges = [];

    /// <param name="pods">The pods of the node.</param>
    public NodeGraph(IEnumerable<StoredObject> pods, ObjectSnapshot claims, ObjectSnapshot volumes)
    {
        foreach (var pod in pods.Select(p => p.As<Pod>()))
        {
            _edges.Add(("pods", pod.Namespace, pod.Name));

            // A mirror pod represents a pod that the node runs by itself; it must not give access to secrets.
            if (PodMetadataRules.IsMirror(pod)) continue;
            foreach (var reference in PodReferences.Of(pod).Where(r => r.Name.Length > 0))
            {
                _edges.Add((reference.Resource, pod.Namespace, reference.Name));
                if (reference.Resource == "persistentvolumeclaims")
                    AddVolume(claims.Find(pod.Namespace, reference.Name)?.As<PersistentVolumeClaim>(), volumes);
            }
        }
    }

    public bool IsEmpty => _edges.Count == 0;

    public bool Reaches(string resource, string ns, string name) => _edges.Contains((resource, ns, name));

    private void AddVolume(PersistentVolumeClaim? claim, ObjectSnapshot volumes)
    {
        if (claim?.Spec?.VolumeName is not { Length: > 0 } name) return;
        // Users choose the name in their claim, so the volume has to name the claim too.
        if (volumes.Find("", name)?.As<PersistentVolume>() is not { Spec: { } volume } found || !found.IsReservedFor(claim)) return;
        _edges.Add(("persistentvolumes", "", name));
        foreach (var (ns, secret) in MountSecrets(volume))
        {
            if (!string.IsNullOrEmpty(secret)) _edges.Add(("secrets", string.IsNullOrEmpty(ns) ? claim.Namespace : ns, secret));
        }
    }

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
