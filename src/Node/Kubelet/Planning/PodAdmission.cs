using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Planning;

/// <summary>
/// Checks whether the node can run a pod that was bound to it, because the scheduler may have decided on old data or been bypassed.
/// </summary>
public static class PodAdmission
{
    private static readonly Taint[] MemoryTaints = [new() { Key = Taints.MemoryPressure, Effect = Taints.NoSchedule }];

    /// <summary>Whether the pod keeps the cluster running. It is admitted under pressure, and never evicted.</summary>
    public static bool IsCritical(Pod pod) => CriticalPod.Is(pod);

    /// <param name="others">Pods on the node that use resources.</param>
    /// <param name="node">Null while it is not known.</param>
    /// <param name="appArmor">Whether the kernel of the node enforces AppArmor profiles.</param>
    /// <param name="unsafeSysctls">The sysctls that the node allows besides the safe ones.</param>
    /// <returns>Null when the pod may run.</returns>
    public static PodFailure? Check(Pod pod, IReadOnlyCollection<Pod> others, IReadOnlyDictionary<string, Quantity> allocatable,
        KubeNode? node, bool appArmor = false, IReadOnlyList<string>? unsafeSysctls = null)
    {
        if (UnderPressure(pod, node) is { } pressure) return pressure;
        if (SysctlAllowlist.FindForbidden(pod.Spec, unsafeSysctls ?? []) is { } sysctl)
            return Rejected("SysctlForbidden", "forbidden sysctl: " + sysctl);
        if (Unsupported(pod, node) is { } unsupported) return unsupported;
        // A rejection is final, and any user can fill a node while one of its static pods is being replaced.
        if (StaticManifest.IsStatic(pod)) others = [.. others.Where(StaticManifest.IsStatic)];
        var shortages = Shortages(pod, others, allocatable, node).ToList();
        if (shortages.Count > 0 && !IsCritical(pod))
            return OutOf(shortages[0]);
        if (node is not null && pod.Spec?.Selects(node) == false)
            return Rejected("NodeAffinity", "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector");
        if (HostPort.AnyConflict(HostPort.Of(pod), others.SelectMany(HostPort.Of)))
            return Rejected("NodePorts", "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports");
        if (!StaticManifest.IsStatic(pod) && (pod.Spec?.Tolerations).FirstUntolerated(node?.Spec?.Taints, Taints.NoExecute) is not null)
            return Rejected("TaintToleration", "Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate");
        // For a critical pod, the other obstacles come first, because preemption could not remove them.
        if (shortages.Count > 0)
            return FailedPreemption(pod, others, shortages) ?? OutOf(shortages[0]);
        return !appArmor && NeedsAppArmor(pod.Spec)
            ? Rejected("AppArmor", "Cannot enforce AppArmor: AppArmor is not enabled on the host")
            : null;
    }

    /// <summary>The pod without the resources that its status reports, so that only what its spec asks of the node counts.</summary>
    public static Pod AsRequested(Pod pod) => pod.WithoutClaimed() with { Status = null };

    /// <summary>The resources of which the node has too little left for the pod, in the order in which Kubernetes checks them.</summary>
    internal static IEnumerable<Shortage> Shortages(Pod pod, IReadOnlyCollection<Pod> others,
        IReadOnlyDictionary<string, Quantity> allocatable, KubeNode? node)
    {
        if (allocatable.TryGetValue("pods", out var most) && others.Count + 1 > Amount.Units(most))
            yield return new Shortage("pods", 1, others.Count, Amount.Units(most));
        var requests = PodResources.Requests(pod.WithoutClaimed());
        foreach (var (name, amount) in requests.OrderBy(r => Rank(r.Key)).ThenBy(r => r.Key, StringComparer.Ordinal))
        {
            var requested = Amount.Milli(amount);
            if (requested == 0 || Capacity(name, allocatable, node) is not { } capacity) continue;
            var used = others.Sum(o => MilliOf(o, name));
            if (used + requested > capacity)
                yield return new Shortage(name, Shown(name, requested), Shown(name, used), Shown(name, capacity));
        }
    }

    /// <summary>What the pod takes of a resource, in the units of a <see cref="Shortage"/>.</summary>
    internal static long RequestOf(Pod pod, string resource) => resource == "pods" ? 1 : Shown(resource, MilliOf(pod, resource));

    private static decimal MilliOf(Pod pod, string resource) => Amount.Milli(PodResources.Requests(pod.WithoutClaimed()), resource) ?? 0;

    private static int Rank(string resource) => resource switch { "cpu" => 0, "memory" => 1, "ephemeral-storage" => 2, _ => 3 };

    /// <summary>What the node has of a resource, in thousandths. Extended resources are what the Node object says. Null for one that it
    /// does not name, because that belongs to the cluster and not to a node.</summary>
    private static long? Capacity(string name, IReadOnlyDictionary<string, Quantity> allocatable, KubeNode? node)
    {
        if (allocatable.TryGetValue(name, out var own)) return Amount.Milli(own);
        if (!PodResources.IsExtended(name)) return 0;
        return node?.Status?.Allocatable?.TryGetValue(name, out var extended) == true ? Amount.Milli(extended) : null;
    }

    /// <summary>What the node could only ignore.</summary>
    private static PodFailure? Unsupported(Pod pod, KubeNode? node)
    {
        var spec = pod.Spec;
        if (pod.Labels.GetValueOrDefault("kubernetes.io/os", "linux") != "linux")
            return Rejected("PodOSSelectorNodeLabelDoesNotMatch",
                "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label");
        if (spec?.Os?.Name is { Length: > 0 } and not "linux")
            return Rejected("PodOSNotSupported", "Failed to admit pod as the OS field doesn't match node OS");
        // While the Node has not reported on its runtime, the pod's worker asks the runtime itself.
        var lacksStrictGroups = node?.Status is { NodeInfo: not null } status && status.Features?.SupplementalGroupsPolicy != true;
        if (spec?.SecurityContext?.SupplementalGroupsPolicy == "Strict" && lacksStrictGroups)
            return Rejected("SupplementalGroupsPolicyNotSupported", "SupplementalGroupsPolicy=Strict is not supported in this node");
        return null;
    }

    private static bool NeedsAppArmor(PodSpec? spec) => (spec?.Containers ?? []).Concat(spec?.InitContainers ?? [])
        .Select(c => c.SecurityContext?.AppArmorProfile ?? spec?.SecurityContext?.AppArmorProfile)
        .Any(p => p?.Type is "RuntimeDefault" or "Localhost");

    /// <summary>Memory pressure alone keeps out only BestEffort pods that do not tolerate it. Other pressures keep out all pods.</summary>
    private static PodFailure? UnderPressure(Pod pod, KubeNode? node)
    {
        string[] pressures = [.. (node?.Status?.Conditions ?? [])
            .Where(c => c is { Type: "MemoryPressure" or "DiskPressure" or "PIDPressure", Status: "True" }).Select(c => c.Type)];
        if (pressures.Length == 0 || IsCritical(pod)) return null;
        var isAdmitted = pressures is ["MemoryPressure"] && (QosClass.Of(pod) != QosClass.BestEffort
            || (pod.Spec?.Tolerations).FirstUntolerated(MemoryTaints, Taints.NoSchedule) is null);
        return isAdmitted ? null : Rejected(PodFailure.Evicted, $"The node had condition: [{string.Join(' ', pressures)}]. ");
    }

    private static PodFailure OutOf(Shortage shortage) => Rejected("OutOf" + shortage.Name, shortage.ToString());

    /// <returns>Null if preemption can make room for the pod.</returns>
    private static PodFailure? FailedPreemption(Pod pod, IReadOnlyCollection<Pod> others, IEnumerable<Shortage> shortages)
    {
        var missing = CriticalPreemption.StillMissing(pod, others, shortages);
        if (missing.Count == 0)
            return null;

        var amounts = string.Concat(missing.Select(resource => $"(res: {resource.Key}, q: {resource.Value}), "));
        return Rejected("UnexpectedAdmissionError", "Unexpected error while attempting to recover from admission failure: preemption: "
            + $"error finding a set of pods to preempt: no set of running pods found to reclaim resources: [{amounts}]");
    }

    private static PodFailure Rejected(string reason, string message) => new(reason, "Pod was rejected: " + message);

    private static long Shown(string name, decimal milli) => long.CreateSaturating(name == "cpu" ? milli : milli / 1000);
}

/// <summary>A resource of which a node has too little left. CPU is in thousandths, everything else in whole units.</summary>
public sealed record Shortage(string Name, long Requested, long Used, long Capacity)
{
    public override string ToString() =>
        $"Node didn't have enough resource: {Name}, requested: {Requested}, used: {Used}, capacity: {Capacity}";
}
