using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;

/// <summary>Creates the pods of DaemonSets. Each has a node affinity for its node, so that the scheduler binds it there.</summary>
public static class DaemonPods
{
    public const string HashLabel = "controller-revision-hash";

    public static Pod Create(DaemonSet set, Node node, string hash)
    {
        var pod = PodFromTemplate.Create(set.Spec?.Template, set);
        return pod with
        {
            Metadata = pod.Metadata! with
            {
                Labels = new Dictionary<string, string>(pod.Labels,
                StringComparer.Ordinal)
                { [HashLabel] = hash }
            },
            Spec = pod.Spec! with { Affinity = For(pod.Spec.Affinity, node.Name), Tolerations = TolerationsOf(pod.Spec) },
        };
    }

    /// <summary>The node that a pod runs on or was created for, or null.</summary>
    public static string? NodeOf(Pod pod) => pod.Spec?.NodeName is { Length: > 0 } node
        ? node
        : pod.Spec?.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms
            .SelectMany(t => t.MatchFields ?? []).FirstOrDefault(
                r => r is { Key: "metadata.name", Operator: "In" })?.Values?.FirstOrDefault();

    /// <summary>Whether the node should run a pod of the set, and whether a pod that already runs there may continue.</summary>
    public static (bool ShouldRun, bool MayStay) Fits(DaemonSet set, Node node)
    {
        var spec = set.Spec?.Template?.Spec ?? new PodSpec();
        if ((spec.NodeName is { Length: > 0 } name && name != node.Name) || !spec.Selects(node)) return (false, false);
        var tolerations = TolerationsOf(spec);
        var (all, running) = (tolerations.FirstUntolerated(node.Spec?.Taints, Taints.NoSchedule, Taints.NoExecute),
            tolerations.FirstUntolerated(node.Spec?.Taints, Taints.NoExecute));
        return (all is null, running is null);
    }

    /// <summary>Daemon pods also tolerate the taints of unhealthy nodes, without a time limit.</summary>
    private static IReadOnlyList<Toleration> TolerationsOf(PodSpec spec)
    {
        List<Toleration> added =
        [
            .. Of(Taints.NoExecute, Taints.NotReady, Taints.Unreachable),
            .. Of(Taints.NoSchedule, Taints.DiskPressure, Taints.MemoryPressure, Taints.PidPressure, Taints.Unschedulable),
            .. spec.HostNetwork == true ? Of(Taints.NoSchedule, Taints.NetworkUnavailable) : [],
        ];
        return [.. (spec.Tolerations ?? []).Concat(added).GroupBy(t => (t.Key, t.Effect, t.Operator, t.Value)).Select(same => same.Last())];

        static IEnumerable<Toleration> Of(string effect, params string[] keys) =>
            keys.Select(k => new Toleration { Key = k, Operator = "Exists", Effect = effect });
    }

    /// <summary>Adds the name of the node to the node affinity of the template.</summary>
    private static Affinity For(Affinity? affinity, string node)
    {
        var name = new NodeSelectorRequirement { Key = "metadata.name", Operator = "In", Values = [node] };
        var known = affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms;
        IReadOnlyList<NodeSelectorTerm> terms = known is { Count: > 0 }
            ? [.. known.Select(t => t with { MatchFields = [name] })]
            : [new NodeSelectorTerm { MatchFields = [name] }];
        return (affinity ?? new Affinity()) with
        {
            NodeAffinity = (affinity?.NodeAffinity
                ?? new NodeAffinity()) with
            {
                RequiredDuringSchedulingIgnoredDuringExecution =
                    new NodeSelector { NodeSelectorTerms = terms }
            },
        };
    }
}
