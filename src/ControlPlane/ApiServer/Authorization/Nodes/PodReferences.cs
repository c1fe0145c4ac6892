using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Nodes;

/// <summary>An object that a pod's spec refers to, by plural resource name. The name is empty if the spec omits it.</summary>
public readonly record struct PodReference(string Resource, string Name);

/// <summary>The other objects that a pod refers to. Its node may read them; a mirror pod must not have any.</summary>
public static class PodReferences
{
    public static IEnumerable<PodReference> Of(Pod pod)
    {
        PodSpec spec = pod.Spec ?? new PodSpec();
        foreach (string? account in new[] { spec.ServiceAccountName, spec.ServiceAccount })
            if (!string.IsNullOrEmpty(account))
                yield return new("serviceaccounts", account);
        foreach (LocalObjectReference secret in spec.ImagePullSecrets ?? [])
            yield return Secret(secret.Name);
        foreach (PodReference reference in Environments(spec).SelectMany(e => OfEnvironment(e.Env, e.EnvFrom)))
            yield return reference;
        foreach (PodResourceClaim claim in spec.ResourceClaims ?? [])
            yield return new("resourceclaims", DeviceClaims.TryGetName(pod, claim, out var name) ? name ?? "" : "");
        if (pod.Status?.ExtendedResourceClaimStatus is { } extended)
            yield return new("resourceclaims", extended.ResourceClaimName);
        foreach (PodReference reference in (spec.Volumes ?? []).SelectMany(v => OfVolume(pod, v)))
            yield return reference;
    }

    private static IEnumerable<(IReadOnlyList<EnvVar>? Env, IReadOnlyList<EnvFromSource>? EnvFrom)> Environments(PodSpec spec) =>
        (spec.InitContainers ?? []).Concat(spec.Containers).Select(c => (c.Env, c.EnvFrom))
            .Concat((spec.EphemeralContainers ?? []).Select(c => (c.Env, c.EnvFrom)));

    private static IEnumerable<PodReference> OfEnvironment(IReadOnlyList<EnvVar>? env, IReadOnlyList<EnvFromSource>? envFrom)
    {
        foreach (EnvVarSource? source in (env ?? []).Select(e => e.ValueFrom))
        {
            if (source?.SecretKeyRef is { } secret)
                yield return Secret(secret.Name);
            if (source?.ConfigMapKeyRef is { } map)
                yield return ConfigMap(map.Name);
        }
        foreach (EnvFromSource source in envFrom ?? [])
        {
            if (source.SecretRef is { } secret)
                yield return Secret(secret.Name);
            if (source.ConfigMapRef is { } map)
                yield return ConfigMap(map.Name);
        }
    }

    private static IEnumerable<PodReference> OfVolume(Pod pod, Volume volume)
    {
        if (volume.Secret is { } secret)
            yield return Secret(secret.SecretName);
        if (volume.ConfigMap is { } map)
            yield return ConfigMap(map.Name);
        if (volume.AzureFile is { } file)
            yield return Secret(file.SecretName);
        foreach (LocalObjectReference? credentials in new[]
        {
            volume.Cephfs?.SecretRef, volume.Cinder?.SecretRef, volume.FlexVolume?.SecretRef, volume.Rbd?.SecretRef,
            volume.ScaleIO?.SecretRef,
            volume.Iscsi?.SecretRef, volume.Storageos?.SecretRef, volume.Csi?.NodePublishSecretRef,
        })
            if (credentials is not null)
                yield return Secret(credentials.Name);
        if (volume.Csi is { } csi)
            yield return new("csidrivers", csi.Driver);
        if (volume.Glusterfs is { } gluster)
            yield return new("endpoints", gluster.Endpoints);
        if (PodClaim.Of(pod, volume) is { } claim)
            yield return new("persistentvolumeclaims", claim.Name);
        foreach (PodReference reference in (volume.Projected?.Sources ?? []).SelectMany(OfProjection))
            yield return reference;
    }

    private static IEnumerable<PodReference> OfProjection(VolumeProjection source)
    {
        if (source.Secret is { } secret)
            yield return Secret(secret.Name);
        if (source.ConfigMap is { } map)
            yield return ConfigMap(map.Name);
        if (source.ServiceAccountToken is not null)
            yield return new("serviceaccounts", "");
        if (source.ClusterTrustBundle is { } bundle)
            yield return new("clustertrustbundles", bundle.Name ?? "");
        if (source.PodCertificate is not null)
            yield return new("podcertificaterequests", "");
    }

    private static PodReference Secret(string? name) => new("secrets", name ?? "");

    private static PodReference ConfigMap(string? name) => new("configmaps", name ?? "");
}
