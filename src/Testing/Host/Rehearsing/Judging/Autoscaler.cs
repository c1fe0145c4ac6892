using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Whether something may add a node for a pod that is Pending. Pure.</summary>
/// <param name="Evidence">Why that is assumed, such as <c>it has Karpenter</c>. Null if the user has said so, or nothing shows one.</param>
internal sealed record Autoscaler(bool Exists, string? Evidence = null)
{
    public static Autoscaler Assume(CopySnapshot copy, bool? told)
    {
        if (told is { } exists) return new(exists);
        var nodes = copy.Nodes.Values;
        if (nodes.Any(Karpenter.Manages)) return new(true, "the cluster has Karpenter");
        if (copy.Pods.Exists(IsClusterAutoscaler)) return new(true, "the cluster runs the cluster autoscaler");

        // The autoscalers of these two have no visible pod.
        if (nodes.Any(node => node.Labels.ContainsKey("cloud.google.com/gke-nodepool") || HasProvider(node, "gce://", "/gke-")))
            return new(true, "this is GKE");
        if (nodes.Any(node => node.Labels.ContainsKey("kubernetes.azure.com/cluster") || HasProvider(node, "azure://", "/aks-")))
            return new(true, "this is AKS");
        return new(false);
    }

    public static bool IsRunBy(Pod pod) => IsClusterAutoscaler(pod) || pod.Name.StartsWith("karpenter-", StringComparison.Ordinal);

    /// <summary>No node can be added in a zone that is lost.</summary>
    public bool MayAddNodeFor(Pod pending, FaultRun run)
    {
        if (!Exists || run.Fault.LostZones is not { Count: > 0 } lost) return Exists;
        if (IsHeldByZones(pending, run.During.Rejections.GetValueOrDefault(pending.Uid))) return false;

        var nodes = run.During.Nodes.Values;
        var zones = nodes.Select(ZoneOf).Distinct(StringComparer.Ordinal).Except(lost, StringComparer.Ordinal);
        return zones.SelectMany(zone => nodes.Select(node => MovedTo(zone, node)))
            .Any(node => pending.Spec!.Selects(node) && run.During.VolumesOf(pending).All(volume => volume.IsReachableFrom(node)));
    }

    private static string ZoneOf(KubeNode node) => node.Labels.GetValueOrDefault(WellKnownLabels.Zone, "");

    /// <summary>Clouds and storage drivers have labels of their own for the zone.</summary>
    private static KubeNode MovedTo(string zone, KubeNode node)
    {
        var labels = node.Labels.ToDictionary(label => label.Key, label => label.Value == ZoneOf(node) ? zone : label.Value);
        return node with { Metadata = node.Metadata! with { Labels = labels } };
    }

    /// <summary>Whether the pod has room, and its rules for zones leave it only the lost one.</summary>
    private static bool IsHeldByZones(Pod pod, Rejection? rejection)
    {
        var plugins = rejection?.Causes.Select(cause => cause.Plugin).Except(["TaintToleration", "NodeAffinity", "NodeUnschedulable"]);
        if (plugins?.ToList() is not [_, ..] causes || causes.Except(["PodTopologySpread", "InterPodAffinity"]).Any()) return false;

        var spreads = (pod.Spec!.TopologySpreadConstraints ?? []).Where(spread => spread.WhenUnsatisfiable == "DoNotSchedule");
        var terms = pod.Spec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];
        return spreads.Select(spread => spread.TopologyKey).Concat(terms.Select(term => term.TopologyKey)).Distinct().ToList()
            is [WellKnownLabels.Zone];
    }

    private static bool HasProvider(KubeNode node, string scheme, string part) => node.Spec?.ProviderID is { } id
        && id.StartsWith(scheme, StringComparison.Ordinal) && id.Contains(part, StringComparison.Ordinal);

    /// <summary>OpenShift runs the autoscaler's operator even if no autoscaler is set up.</summary>
    private static bool IsClusterAutoscaler(Pod pod) => pod.Name.Contains("cluster-autoscaler", StringComparison.Ordinal)
        && !pod.Name.Contains("autoscaler-operator", StringComparison.Ordinal);
}

/// <summary>Karpenter's labels and annotations, also those of its alpha API.</summary>
internal static class Karpenter
{
    public const string DoNotDisrupt = "karpenter.sh/do-not-disrupt";

    public static bool Manages(KubeNode node) =>
        node.Labels.ContainsKey("karpenter.sh/nodepool") || node.Labels.ContainsKey("karpenter.sh/provisioner-name");

    /// <summary>Whether Karpenter refuses to evict the pod, or to replace its node.</summary>
    public static bool Protects(Pod pod, KubeNode node) => Manages(node) && (IsMarked(pod) || IsMarked(node));

    public static bool IsMarked(IKubeObject marked) =>
        marked.Annotations.GetValueOrDefault(DoNotDisrupt) == "true"
        || marked.Annotations.GetValueOrDefault("karpenter.sh/do-not-evict") == "true";
}
