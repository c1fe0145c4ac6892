using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>What is known about the copy before any fault. Pure.</summary>
/// <param name="Original">The copy at rest, with the changes of <c>--apply</c>.</param>
internal sealed record CopyFacts(CopySnapshot Original, CopyGaps Gaps)
{
    /// <summary>The webhooks that new pods need.</summary>
    public IReadOnlyList<Webhook> Webhooks { get; init; } = [];

    /// <summary>By workload, how long its pods took to become ready, if their timestamps say so.</summary>
    public Dictionary<string, TimeSpan> StartTimes { get; init; } = [];

    public Needs Needs { get => field ??= new Needs(Original); init; }

    public IReadOnlyList<HorizontalPodAutoscaler> PodAutoscalers { get; init; } = [];

    public ControlPlaneNodes ControlPlane => field ??= new ControlPlaneNodes(Original);

    /// <summary>The workloads that want pods, and get none.</summary>
    private IEnumerable<string> WithoutPods =>
        Original.Refusals.Values.Select(refusal => refusal.Workload).Where(workload => !Original.Workloads.Contains(workload)).Distinct();

    public static bool IsDns(Pod pod)
    {
        if (pod.Labels.ContainsKey("dns.operator.openshift.io/daemonset-dns")) return true;
        return pod.Namespace == "kube-system" && pod.Labels.GetValueOrDefault("k8s-app") is "kube-dns" or "coredns";
    }

    public List<string> Workloads()
    {
        string[] controlPlane = ControlPlane.IsInCluster ? [ControlPlaneNodes.Workload] : [];
        return [.. controlPlane, .. Original.Workloads.Select(pods => pods.Key), .. WithoutPods];
    }

    public List<UnreadyWorkload> Unready()
    {
        List<UnreadyWorkload> unready = [.. WithoutPods.Select(workload => new UnreadyWorkload(workload, 0, 0, IsDown: true))];
        foreach (var pods in Original.Workloads)
        {
            var ready = pods.Count(Original.Serves);
            if (ready == pods.Count()) continue;
            var isDown = Needs.Of(pods.Key).Any(need => need.PodsIn(Original).Count(Original.Serves) < need.Pods);
            unready.Add(new UnreadyWorkload(pods.Key, ready, pods.Count(), isDown));
        }

        return unready;
    }

    /// <summary>The number of pods that the workload has without a fault, ready or not.</summary>
    public int ReplicasOf(string workload) => Original.Workloads[workload].Count();

    /// <summary>Whether all pods of the workload use one disk, so that they must be on one node.</summary>
    public bool SharesDisk(Pod pod) => pod.ControllerRef?.Kind is "ReplicaSet" or "ReplicationController"
        && pod.Spec?.Volumes?.Any(volume => volume.PersistentVolumeClaim is not null) == true
        && Original.DisksOf(pod).Any();

    /// <summary>The operator's object that controls the pod's workload, such as <c>Prometheus k8s</c>.</summary>
    public string? ManagerOf(Pod pod)
    {
        var owner = CopySnapshot.OwnerReferenceOf(pod);
        for (var depth = 0; depth < 2 && Original.Owners.GetValueOrDefault(owner?.Uid ?? "") is { } known; depth++)
            owner = known.ControllerRef;
        var isBuiltIn = owner?.Kind is null or "Deployment" or "ReplicaSet" or "StatefulSet" or "DaemonSet" or "Job" or "Node";
        return isBuiltIn ? null : $"{owner!.Kind} {owner.Name}";
    }
}
