using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Where workloads run, and whether the cluster knows what they need.</summary>
internal static class WorkloadChecks
{
    private const int Shown = 3;
    private const string ControlPlaneRole = WellKnownLabels.NodeRolePrefix + "control-plane";

    /// <summary>With fewer Deployments, one namespace is enough.</summary>
    private const int ManyDeployments = 3;

    public static IEnumerable<Finding> ControlPlaneNodesAreTainted(Facts facts) => ControlPlaneNodes(facts)
        .Where(n => n.Spec?.Taints?.Any(t => t is { Key: ControlPlaneRole, Effect: Taints.NoSchedule or Taints.NoExecute }) != true)
        .Select(n => new Finding($"the control-plane node {n.Name} has no taint",
            "Any pod can be scheduled to it, and compete with the store and the API server for CPU, memory and disk.",
            $"kubectl taint node {n.Name} {ControlPlaneRole}:{Taints.NoSchedule}"));

    public static IEnumerable<Finding> ControlPlaneNodesAreFree(Facts facts) =>
        from node in ControlPlaneNodes(facts)
        let pods = UserPods(facts)
            .Where(p => p.Spec?.NodeName == node.Name && p.ControllerRef?.Kind is not ("DaemonSet" or "Node")).ToList()
        where pods.Count > 0
        select new Finding($"workloads run on the control-plane node {node.Name}: {Names(pods)}",
            "When they are busy, the store and the API server are slow for the whole cluster.",
            $"kubectl drain {node.Name} --ignore-daemonsets, and `kubectl uncordon {node.Name}` when it is tainted");

    public static IEnumerable<Finding> PodsRequestResources(Facts facts)
    {
        var without = UserPods(facts)
            .Where(p => PodResources.Requests(p) is var requests && (!requests.ContainsKey("cpu") || !requests.ContainsKey("memory")))
            .ToList();
        if (without.Count == 0) yield break;
        yield return new Finding($"{without.Count} pods do not request CPU and memory: {Names(without)}",
            "The scheduler assumes that they need nothing, and may put too many on one node. They are the first to be killed there.",
            WorkloadOf(without[0]) is { } workload
                ? $"kubectl set resources {workload} -n {without[0].Namespace} --requests=cpu=100m,memory=64Mi"
                : $"add resources.requests to the containers of {without[0].Key}, and create it again");
    }

    public static IEnumerable<Finding> UseNamespaces(Facts facts)
    {
        var namespaces = facts.Api!.Deployments.Where(IsOfUser).GroupBy(d => d.Namespace).ToList();
        if (namespaces is not [var only] || only.Count() < ManyDeployments) yield break;
        yield return new Finding($"all {only.Count()} Deployments are in the namespace {only.Key}",
            "Permissions and quotas apply to a namespace: each of them can read the Secrets of the others, and use up their resources.",
            "kubectl create namespace NAME for each application, and apply its manifests with -n NAME");
    }

    public static IEnumerable<Finding> DeploymentsAreAutoscaled(Facts facts)
    {
        var scaled = facts.Api!.Autoscalers.Where(a => a.Spec?.ScaleTargetRef?.Kind == "Deployment")
            .Select(a => $"{a.Namespace}/{a.Spec!.ScaleTargetRef!.Name}").ToHashSet();
        var others = facts.Api.Deployments.Where(d => IsOfUser(d) && d.Spec?.Replicas > 0 && !scaled.Contains(d.Key)).ToList();
        if (others is not [{ Spec.Replicas: { } replicas } first, ..]) yield break;
        yield return new Finding($"the number of replicas is fixed for {Names(others)}",
            "If their load varies, they are too few at peak hours, and too many at night.",
            $"mk autoscale deployment {first.Name} -n {first.Namespace} --cpu=70% --min={replicas} --max={replicas * 3}");
    }

    private static bool IsOfUser(IKubeObject item) => item.Namespace != "kube-system";

    private static IEnumerable<Pod> UserPods(Facts facts) => facts.Api!.Pods.Where(p => IsOfUser(p) && p.IsActive);

    private static IEnumerable<Node> ControlPlaneNodes(Facts facts) => facts.Api!.Nodes.Where(n => n.Labels.ContainsKey(ControlPlaneRole));

    /// <summary>The object with the template of a pod, as kubectl names it; null if it has none that can be changed.</summary>
    private static string? WorkloadOf(Pod pod) => pod.ControllerRef switch
    {
        { } owner when NameRules.Dns1123Subdomain(owner.Name) is not null => null, // a reference can have any text, also shell commands
        { Kind: "ReplicaSet" } set when pod.Labels.TryGetValue("pod-template-hash", out var hash) =>
            "deployment/" + set.Name.Replace("-" + hash, "", StringComparison.Ordinal),
        { Kind: "ReplicaSet" or "StatefulSet" or "DaemonSet" } owner => $"{owner.Kind.ToLowerInvariant()}/{owner.Name}",
        _ => null,
    };

    public static string Names(IReadOnlyList<IKubeObject> items) =>
        string.Join(", ", items.Take(Shown).Select(i => i.Key)) + (items.Count > Shown ? ", …" : "");
}
