using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>A persistent volume claim that a pod uses. It is in the namespace of the pod.</summary>
/// <param name="IsEphemeral">Whether the claim is created for the pod, from a template in one of its volumes, and deleted with it.</param>
public sealed record PodClaim(string Name, bool IsEphemeral = false)
{
    /// <summary>The claims of a pod in the order of its volumes, each once.</summary>
    public static IReadOnlyList<PodClaim> Of(Pod pod)
    {
        List<PodClaim>? claims = null;
        foreach (var volume in pod.Spec?.Volumes ?? [])
        {
            if (Of(pod, volume) is { } claim) (claims ??= []).Add(claim);
        }

        return claims is null ? [] : [.. claims.Distinct()];
    }

    /// <summary>The claim of a volume, or null if the volume has none.</summary>
    public static PodClaim? Of(Pod pod, Volume volume)
    {
        if (volume.PersistentVolumeClaim is { } source) return new PodClaim(source.ClaimName);
        return volume.Ephemeral is null ? null : new PodClaim($"{pod.Name}-{volume.Name}", IsEphemeral: true);
    }

    /// <summary>Whether the pod may use this claim. Another claim may have the name of an ephemeral one by chance.</summary>
    public bool IsOwned(PersistentVolumeClaim claim, IKubeObject pod) => !IsEphemeral || claim.ControllerRef?.Uid == pod.Uid;
}
