using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;
using MiniKube.Node.Kubelet.Protections.PodDisks;

namespace MiniKube.Node.Kubelet.Protections.Termination;

/// <summary>Shortens the grace period of a pod that was deleted by force, because no quota counts it any more. A pod with its own disk
/// gets the least, because new pods of its namespace wait until that disk is removed.</summary>
public sealed class ForcedDeletions : IPodGuard
{
    public static readonly Limit Grace = new("grace-after-forced-deletion", 30, "seconds")
    {
        IsForTenants = true,
        Rule = "The grace period of a pod that was deleted by force, if the kubelet did not see its deletionTimestamp. It is 2 seconds "
            + "if all its containers have a limit for ephemeral storage.",
        InKubernetes = "The pod's own grace period applies.",
    };

    long IPodGuard.MaxGraceSecondsAfterRemoval(Pod pod) =>
        StaticManifest.IsStatic(pod) ? long.MaxValue : PodDiskGuard.LimitOf(pod) is null ? Grace.Max : PodTarget.MinimumGrace;
}
