using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>Finds the persistent volume claims of a pod.</summary>
internal static class PodClaims
{
    /// <summary>The claims of the pod, or why one of them cannot be used.</summary>
    public static (IReadOnlyList<PersistentVolumeClaim> Claims, string? Problem) Find(StorageSnapshot storage, PodInfo pod)
    {
        var claims = new List<PersistentVolumeClaim>(pod.Claims.Count);
        foreach (var wanted in pod.Claims)
        {
            var claim = storage.Claims.Get($"{pod.Namespace}/{wanted.Name}");
            if (Problem(claim, wanted, pod) is { } problem) return ([], problem);
            claims.Add(claim!);
        }

        return (claims, null);
    }

    /// <summary>The claims that exist.</summary>
    public static IEnumerable<PersistentVolumeClaim> Existing(StorageSnapshot storage, PodInfo pod) =>
        pod.Claims.Select(c => storage.Claims.Get($"{pod.Namespace}/{c.Name}")).OfType<PersistentVolumeClaim>();

    public static string NotFound(PodClaim claim) => $"persistentvolumeclaim \"{claim.Name}\" not found";

    private static string? Problem(PersistentVolumeClaim? claim, PodClaim wanted, PodInfo pod)
    {
        if (claim is null)
            return wanted.IsEphemeral
                ? $"waiting for ephemeral volume controller to create the persistentvolumeclaim \"{wanted.Name}\""
                : NotFound(wanted);
        if (claim.Status?.Phase == "Lost")
            return $"persistentvolumeclaim \"{claim.Name}\" bound to non-existent persistentvolume \"{claim.Spec?.VolumeName}\"";
        if (claim.IsBeingDeleted) return $"persistentvolumeclaim \"{claim.Name}\" is being deleted";
        return wanted.IsOwned(claim, pod) ? null : $"PVC {claim.Key} was not created for pod {pod.Key} (pod is not owner)";
    }
}
