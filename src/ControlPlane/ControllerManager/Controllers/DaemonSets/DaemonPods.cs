using MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;

/// <summary>Creates the pods of DaemonSets. Each has a node affinity for its node, so that the scheduler binds it there.</summary>
public static class DaemonPods
{
    public const string HashLabel = RevisionPlan.PodLabel;
    private const string GenerationLabel = "pod-template-generation";
    private const string GenerationAnnotation = "deprecated.daemonset.template.generation";

    public static Pod Create(DaemonSet set, string node, string hash)
    {
        var pod = PodFromTemplate.Create(set.Spec?.Template, set);
        var labels = new Dictionary<string, string>(pod.Labels, StringComparer.Ordinal) { [HashLabel] = hash };
        if (set.Annotations.TryGetValue(GenerationAnnotation, out var generation)) labels[GenerationLabel] = generation;
        return pod with
        {
            Metadata = pod.Metadata! with { Labels = labels },
            Spec = pod.Spec! with { Affinity = For(pod.Spec.Affinity, node), Tolerations = TolerationsOf(pod.Spec) },
        };
    }

    /// <summary>The revision of a pod or a ControllerRevision.</summary>
    public static string? HashOf(IKubeObject o) => o.Labels.GetValueOrDefault(HashLabel);

    /// <summary>Either label is enough. The pods of earlier releases have only the hash.</summary>
    public static bool IsUpdated(DaemonSet set, Pod pod, string hash) => HashOf(pod) == hash
        || (pod.Labels.TryGetValue(GenerationLabel, out var generation)
            && generation == set.Annotations.GetValueOrDefault(GenerationAnnotation));

    /// <summary>The node that a pod runs on or was created for, or null.</summary>
    public static string? NodeOf(Pod pod)
    {
        if (pod.Spec?.NodeName is { Length: > 0 } node) return node;
        var terms = pod.Spec?.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms ?? [];
        var byName = terms.SelectMany(t => t.MatchFields ?? []).FirstOrDefault(r => r is { Key: "metadata.name", Operator: "In" });
        return byName?.Values is [var only] ? only : null;
    }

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
        var own = (spec.Tolerations ?? []).Select(t => added.Find(a => IdentityOf(a) == IdentityOf(t)) ?? t).ToList();
        return [.. own, .. added.ExceptBy(own.Select(IdentityOf), IdentityOf)];

        static (string?, string?, string?, string) IdentityOf(Toleration t) => (t.Key, t.Effect, t.Operator, t.Value ?? "");

        static IEnumerable<Toleration> Of(string effect, params string[] keys) =>
            keys.Select(k => new Toleration { Key = k, Operator = "Exists", Effect = effect });
    }

    /// <summary>Replaces the required node affinity of the template, which the node satisfies, with the name of the node.</summary>
    private static Affinity For(Affinity? affinity, string node)
    {
        var name = new NodeSelectorRequirement { Key = "metadata.name", Operator = "In", Values = [node] };
        var required = new NodeSelector { NodeSelectorTerms = [new NodeSelectorTerm { MatchFields = [name] }] };
        var nodeAffinity = (affinity?.NodeAffinity ?? new()) with { RequiredDuringSchedulingIgnoredDuringExecution = required };
        return (affinity ?? new()) with { NodeAffinity = nodeAffinity };
    }
}
