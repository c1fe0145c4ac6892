using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Pods and namespaces that stay Terminating, and what they are waiting for.</summary>
internal static class DeletionChecks
{
    private const int MaxQuoteLength = 200;
    private const string RepairOrSkip = "repair their controllers, or skip their cleanup";
    private const string RemoveFinalizers = """--type=merge -p '{"metadata":{"finalizers":null}}'""";

    /// <summary>How long a deletion may take after all grace periods have ended.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(1);

    /// <summary>How long the controllers of finalizers may take before that counts as a harm.</summary>
    private static readonly TimeSpan MaxCleanup = TimeSpan.FromMinutes(5);

    public static IEnumerable<Finding> PodsAreDeleted(Facts facts) =>
        from pod in facts.Api!.Pods
        where IsOverdue(pod, facts.Now)
        let cause = CauseOf(pod, facts)
        group (pod, cause.Fix) by cause.Why into pods
        select new Finding($"pods are stuck in Terminating: {WorkloadChecks.Names([.. pods.Select(p => p.pod)])}",
            pods.Key, pods.First().Fix)
        { Role = pods.All(p => IsBeingCleanedUp(p.pod, facts.Now)) ? Role.Risk : Role.Harm }.Of(pods.Select(p => p.pod));

    public static IEnumerable<Finding> NamespacesAreDeleted(Facts facts) =>
        from ns in facts.Api!.Namespaces
        where IsOverdue(ns, facts.Now)
        let pods = facts.Api.Pods.Where(pod => pod.Namespace == ns.Name && pod.IsBeingDeleted).ToList()
        let stuck = pods.Find(pod => IsOverdue(pod, facts.Now))
        where stuck is not null || pods.Count == 0
        let cause = stuck is null ? CauseOf(ns) : ($"It waits for its pod {stuck.Name}.", CauseOf(stuck, facts).Fix)
        select new Finding($"the namespace {ns.Name} is stuck in Terminating", cause.Item1, cause.Item2)
        { Role = facts.Now - ns.Metadata!.DeletionTimestamp!.Value.Value < MaxCleanup ? Role.Risk : Role.Harm };

    /// <summary>The deletion timestamp of a pod is the end of its grace period.</summary>
    private static bool IsOverdue(IKubeObject item, DateTimeOffset now) => now - item.Metadata?.DeletionTimestamp?.Value > MaxDelay;

    /// <summary>A pod that has ended holds up nothing but a StatefulSet, which needs its name for the next pod.</summary>
    private static bool IsBeingCleanedUp(Pod pod, DateTimeOffset now) =>
        pod.Metadata is { Finalizers: [_, ..], DeletionGracePeriodSeconds: null or 0 } && pod.ControllerRef?.Kind != "StatefulSet"
        && now - pod.Metadata.DeletionTimestamp?.Value < MaxCleanup;

    private static (string Why, string Fix) CauseOf(Pod pod, Facts facts)
    {
        var api = facts.Api!;
        var (name, nodeName) = ($"pod {pod.Name} -n {pod.Namespace}", pod.Spec?.NodeName ?? "");
        var force = $"kubectl delete {name} --force --grace-period=0";
        // The kubelet sets the grace period to 0 when it has ended the pod.
        if (pod.Metadata is { Finalizers: [_, ..] finalizers, DeletionGracePeriodSeconds: null or 0 })
            return (FinalizersText(finalizers), $"{RepairOrSkip}: kubectl patch {name} {RemoveFinalizers}");
        return api.Nodes.FirstOrDefault(node => node.Name == nodeName) switch
        {
            null => ($"Their node {nodeName} does not exist.", force),
            { IsReady: false } => ($"Their node {nodeName} is not ready, so it cannot confirm that they have ended.",
                $"bring the node back (see `mk status`), or if it is switched off for good: {force}"),
            _ => ($"The kubelet of {nodeName} has not ended them" + (LastFailure(pod, api) is { } error ? $": {error}" : "."),
                $"{facts.On(nodeName)}mk logs {facts.Kind.KubeletLog(nodeName)}; "
                    + $"if their processes have ended: {force}"),
        };
    }

    private static string? LastFailure(Pod pod, ApiFacts api) => api.FailedKills.Where(e => e.InvolvedObject?.Uid == pod.Uid)
        .MaxBy(e => e.LastTimestamp?.Value)?.Message is { } message ? LongText.Shorten(message, MaxQuoteLength) : null;

    private static (string Why, string Fix) CauseOf(Namespace ns)
    {
        var problems = (ns.Status?.Conditions ?? []).Where(c => c.Status == "True").ToList();
        var why = string.Join(". ", problems.Select(c => LongText.Shorten(c.Message ?? c.Type, MaxQuoteLength)));
        if (problems.Exists(c => c.Type == "NamespaceDeletionDiscoveryFailure"))
            return (why, "kubectl get apiservices; repair or delete those that are not available");
        if (problems.Exists(c => c.Type == "NamespaceFinalizersRemaining"))
        {
            return (why, "repair the controllers of these finalizers, or skip their cleanup for each object that remains: "
                + $"kubectl patch RESOURCE NAME -n {ns.Name} {RemoveFinalizers}");
        }
        if (problems.Count > 0) return (why, $"kubectl describe namespace {ns.Name}, and remove the cause that its conditions name");
        return (ns.Spec?.Finalizers ?? []) switch
        {
            var all when all.Contains("kubernetes") => ("The namespace controller has not emptied it.", "mk status"),
            [_, ..] others => (FinalizersText(others), "repair their controllers, or remove them from spec.finalizers with "
                + $"kubectl replace --raw /api/v1/namespaces/{ns.Name}/finalize -f FILE"),
            _ => (FinalizersText(ns.Metadata?.Finalizers ?? []),
                $"{RepairOrSkip}: kubectl patch namespace {ns.Name} {RemoveFinalizers}"),
        };
    }

    private static string FinalizersText(IEnumerable<string> finalizers) =>
        $"These finalizers have not been removed: {LongText.Shorten(string.Join(", ", finalizers), MaxQuoteLength)}.";
}
