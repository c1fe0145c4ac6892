using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Shutdown;

/// <summary>Which pods stay on a node that shuts down. The values are the signals that ask the kubelet for each.</summary>
internal enum PodsKept
{
    /// <summary>All pods fail, as in Kubernetes. SIGPWR.</summary>
    None = 30,

    /// <summary>The pods that no controller would replace on another node. SIGRTMIN+5.</summary>
    Irreplaceable = 39,

    /// <summary>There is no other node that could take the pods. SIGRTMIN+6.</summary>
    All = 40,
}

/// <summary>Decides what a shutdown does with a pod. Pure.</summary>
internal static class ShutdownPlan
{
    /// <summary>The reason of a pod that has arrived during a shutdown.</summary>
    public const string Rejected = "NodeShutdown";

    /// <summary>Unlike Kubernetes, a machine can keep a pod, and start its containers again after the boot. A pod that has failed would
    /// never run again, or would need a replacement that a webhook on this very node must admit.</summary>
    public static bool Keeps(Pod pod, PodsKept kept) => Waits(pod, kept) && CanStartAgain(pod);

    /// <summary>Whether a pod that arrives during the shutdown is started after the boot, instead of being rejected.</summary>
    public static bool Waits(Pod pod, PodsKept kept) => !pod.IsBeingDeleted && kept switch
    {
        PodsKept.All => true,
        PodsKept.Irreplaceable => pod.ControllerRef?.Kind is null or "DaemonSet" || StaticManifest.IsStatic(pod),
        _ => false,
    };

    /// <summary>Whether a shutdown has ended the pod, and nobody needs it any more. The pod of a Job is the record of an attempt, so it
    /// stays as long as the Job.</summary>
    public static bool IsLeftover(Pod pod) =>
        pod is { IsBeingDeleted: false, Status.Reason: PodFailure.Terminated or Rejected } && AlwaysRestarts(pod)
        && pod.ControllerRef is not null && !StaticManifest.IsStatic(pod);

    private static bool CanStartAgain(Pod pod) => AlwaysRestarts(pod)
        || (pod.Spec?.InitContainers ?? []).Concat(pod.Spec?.Containers ?? []).All(c => RestartRules.MayRestart(pod, c));

    private static bool AlwaysRestarts(Pod pod) => pod.Spec?.RestartPolicy is null or "" or "Always";
}
