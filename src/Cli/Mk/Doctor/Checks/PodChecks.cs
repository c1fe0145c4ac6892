using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether every pod that should run does. A pod counts as running only if it is ready, so an unknown cause is found too.
/// </summary>
internal static class PodChecks
{
    public static readonly TimeSpan MaxStartTime = TimeSpan.FromMinutes(2);

    private const string Crashing = "CrashLoopBackOff";

    /// <summary>By then, the kubelet has restarted a container, or says why it waits.</summary>
    private static readonly TimeSpan MaxRestartTime = TimeSpan.FromSeconds(20);

    public static IEnumerable<Finding> PodsRun(Facts facts)
    {
        var api = facts.Api!;
        var down = api.Nodes.Where(n => n.Status is not null && !n.IsReady).Select(n => n.Name).ToHashSet();
        var failing =
            from pod in api.Pods
            where !PodTrial.IsTrial(pod)
            let isStranded = pod.IsActive && down.Contains(pod.Spec?.NodeName ?? "")
            group pod by (IsStranded: isStranded, Failure: isStranded ? "their node is not Ready" : FailureOf(pod, facts.Now)) into pods
            where pods.Key.Failure is not null
            select new Finding($"pods are not running ({pods.Key.Failure}): {WorkloadChecks.Names([.. pods])}",
                "They cannot serve requests or do any work." + api.LastWarning(pods.First()),
                pods.Key.IsStranded ? "bring the node back; see `mk status`" : Inspection(pods.First(), pods.Key.Failure))
                .Of(pods);
        return failing.Concat(MissingPods(facts));
    }

    /// <summary>The pods that are neither ready nor late; null if there are none.</summary>
    public static string? UnreadyPods(Facts facts) => facts.Api!.Pods.Where(p => p.IsActive && !p.IsReady).ToList() is [_, ..] pods
        ? $"not ready yet: {WorkloadChecks.Names(pods)}"
        : null;

    /// <summary>The command that shows why a pod fails.</summary>
    public static string Inspection(Pod pod, string? failure) => failure == Crashing
        ? $"kubectl logs {pod.Name} -n {pod.Namespace} --all-containers"
        : $"kubectl describe pod {pod.Name} -n {pod.Namespace}";

    /// <summary>Null if the pod runs, may still be starting, or has ended as it should.</summary>
    public static string? FailureOf(Pod pod, DateTimeOffset now)
    {
        if (pod.IsBeingDeleted) return null;
        if (pod.IsTerminal)
            return pod.Spec?.RestartPolicy == "Always" && pod.ControllerRef is null ? "ended, and nothing replaces them" : null;
        var containers = pod.Status?.ContainerStatuses ?? [];
        if ((pod.Status?.InitContainerStatuses ?? []).Concat(containers).Select(c => c.State?.Waiting?.Reason)
            .FirstOrDefault(reason => reason is not (null or "" or "ContainerCreating" or "PodInitializing")) is { } waiting)
            return waiting;
        if (WaitsAsTold(pod)) return null;
        if (pod.Phase == PodPhase.Pending)
            return now - LastProgress(pod) > MaxStartTime ? $"Pending for more than {MaxStartTime.TotalMinutes:0} minutes" : null;
        if (pod.Phase != PodPhase.Running) return "Unknown";
        var since = containers.Select(c => c.RestartCount == 0 ? c.State?.Running?.StartedAt?.Value : null)
            .Append(pod.Condition("Ready")?.LastTransitionTime?.Value).Max();
        var unready = pod.IsReady ? null : now - since;
        var due = containers.Where(c => !IsDone(c, pod)).ToList();
        if (due.Exists(c => c.State?.Terminated is not null && (c.RestartCount > 1 || unready > MaxRestartTime)))
            return "their containers have ended";
        // A pod is not ready once one of its containers is done.
        return unready > MaxStartTime && (due.Count == containers.Count || due.Exists(c => !c.Ready))
            ? $"not ready for more than {MaxStartTime.TotalMinutes:0} minutes"
            : null;
    }

    public static bool IsPastStart(IKubeObject item, DateTimeOffset now) => now - item.Metadata?.CreationTimestamp?.Value > MaxStartTime;

    /// <summary>Whether it waits at a gate, runs an init container, or has the time that its startup probe gives it.</summary>
    private static bool WaitsAsTold(Pod pod)
    {
        if (pod.Spec?.SchedulingGates?.Count > 0) return true;

        var inits = pod.Status?.InitContainerStatuses ?? [];
        var containers = pod.Status?.ContainerStatuses ?? [];
        var isInitializing = inits.Any(status => status.State?.Running is not null
            && pod.Spec?.InitContainers?.Any(container => container.Name == status.Name && !container.IsSidecar()) == true);
        var isStarting = inits.Concat(containers).Any(status => status is { State.Running: not null, Started: false, RestartCount: 0 });
        var isAtReadinessGate = pod.Spec?.ReadinessGates?.Count > 0 && pod.Condition("ContainersReady")?.Status == "True";
        return isInitializing || isStarting || isAtReadinessGate;
    }

    /// <summary>When the pod was created or scheduled, or an init container has ended.</summary>
    private static DateTimeOffset? LastProgress(Pod pod) => (pod.Status?.InitContainerStatuses ?? [])
        .Select(status => status.State?.Terminated is { ExitCode: 0 } end ? end.FinishedAt?.Value : null)
        .Append(pod.Condition("PodScheduled")?.LastTransitionTime?.Value)
        .Append(pod.Metadata?.CreationTimestamp?.Value)
        .Max();

    private static bool IsDone(ContainerStatus container, Pod pod) => container.State?.Terminated is { } end
        && (pod.Spec?.RestartPolicy == "Never" || (pod.Spec?.RestartPolicy == "OnFailure" && end.ExitCode == 0));

    private static IEnumerable<Finding> MissingPods(Facts facts)
    {
        var api = facts.Api!;
        return from workload in Workloads(api)
               where workload.Has < workload.Wants && !workload.Item.IsBeingDeleted
               where !api.Namespaces.Any(ns => ns.Name == workload.Item.Namespace && ns.IsBeingDeleted)
               let creator = api.ReplicaSets.FirstOrDefault(s => s.ControllerRef?.Uid == workload.Item.Uid && s.Spec?.Replicas > 0)
               let warning = api.LastWarning(creator ?? workload.Item)
               where HasRecentWarning(creator ?? workload.Item, facts) || facts.Now - LastWrite(workload.Item) > MaxStartTime
               group (workload, warning) by workload.Kind into same
               let first = same.First()
               let names = Advice.List(same.Select(w => $"{same.Key} {w.workload.Item.Key} has {w.workload.Has} of {w.workload.Wants}"))
               select new Finding($"workloads lack pods: {names}", "The pods have not been created." + first.warning,
                   $"kubectl describe {same.Key} {first.workload.Item.Name} -n {first.workload.Item.Namespace}")
               { Part = Part.Workload };
    }

    private static bool HasRecentWarning(IKubeObject item, Facts facts) => facts.Api!.Warnings
        .Any(warning => warning.InvolvedObject?.Uid == item.Uid && facts.Now - SymptomChecks.LastSeen(warning) < SymptomChecks.Recent);

    /// <summary>A workload that has just been scaled, or whose status still changes, is making progress.</summary>
    private static DateTimeOffset? LastWrite(IKubeObject item) =>
        (item.Metadata?.ManagedFields ?? []).Select(entry => entry.Time?.Value).Append(item.Metadata?.CreationTimestamp?.Value).Max();

    /// <summary>Leaves out what waits by design: a StatefulSet for a pod to be ready, and a Job that is suspended or between attempts.
    /// </summary>
    private static IEnumerable<Workload> Workloads(ApiFacts api) =>
    [
        .. api.Deployments.Select(d => new Workload("deployment", d, d.Status?.Replicas ?? 0, d.Spec?.Replicas)),
        .. api.ReplicaSets.Where(s => s.ControllerRef?.Kind != "Deployment")
            .Select(s => new Workload("replicaset", s, s.Status?.Replicas ?? 0, s.Spec?.Replicas)),
        .. api.StatefulSets.Where(s => (s.Status?.ReadyReplicas ?? 0) == (s.Status?.Replicas ?? 0))
            .Select(s => new Workload("statefulset", s, s.Status?.Replicas ?? 0, s.Spec?.Replicas)),
        .. api.DaemonSets
            .Select(d => new Workload("daemonset", d, d.Status?.CurrentNumberScheduled ?? 0, d.Status?.DesiredNumberScheduled)),
        .. api.Jobs.Where(j => j.Spec is { Suspend: not true, Parallelism: not 0 } && j.Status?.Failed is null or 0
                && j.Status?.Conditions?.Any(c => c.Status == "True") != true)
            .Select(j => new Workload("job", j, j.Status?.Active ?? 0, 1)),
    ];

    private sealed record Workload(string Kind, IKubeObject Item, int Has, int? Wants);
}
