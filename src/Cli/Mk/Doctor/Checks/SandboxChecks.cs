using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation.Checkups;
using MiniKube.Machinery.Cluster.Observation.Trials;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>What each machine finds wrong with its own pods. A pod without a probe stays Ready through all of it.</summary>
internal static class SandboxChecks
{
    public static IEnumerable<Finding> AreIntact(Facts facts) =>
        [.. CutOff(facts), .. Stopped(facts), .. WithoutVolume(facts), .. WithoutLogs(facts)];

    public static string? Uninspected(Facts facts)
    {
        var unknown = Advice.List(facts.PodFaults.Where(node => node.Value is null).Select(node => node.Key));
        if (unknown.Length > 0) return $"unknown for {unknown}, which needs sudo or an agent that inspects them";
        return facts.Trials is null ? "their links cannot be tried now"
            : ServiceChecks.Untried(facts.Trials.Where(result => result is { Trial.Kind: TrialKind.Knock, Obstacle: not null }));
    }

    /// <summary>The command that has pods replaced. A pod without a controller has to be created again by its owner.</summary>
    public static string Restart(IReadOnlyList<Pod> pods, Facts facts)
    {
        var commands = pods.GroupBy(pod => pod.Namespace, pod => pod.Name)
            .Select(names => $"kubectl delete pod -n {names.Key} {string.Join(' ', names.Distinct())}");
        var bare = Advice.List(pods.Where(pod => pod.ControllerRef is null).Select(pod => pod.Key));
        return facts.OnControlPlane() + string.Join(" && ", commands) + (bare.Length > 0 ? $"; then create {bare} again" : "");
    }

    private static IEnumerable<Finding> CutOff(Facts facts) =>
        from result in facts.Trials ?? []
        let isSilent = result is { Trial: { Kind: TrialKind.Knock, Pod: null }, HasFailed: true }
        let lacksRoute = result is { Trial.Pod: not null, Failure: Trial.NoRoute }
        where isSilent || lacksRoute
        join pod in facts.Objects!.Pods on result.Trial.Pod ?? result.Trial.Target equals pod.Uid
        group pod by result.Node into pods
        select new Finding($"pods on {pods.Key} are cut off from the network: {Advice.List(pods.Select(pod => pod.Key))}",
            "They do not answer their own node, or have no route. Another program may have changed their links or their routes.",
            Restart([.. pods], facts)).Of(pods);

    private static IEnumerable<Finding> Stopped(Facts facts) =>
        from each in Faults(facts, PodFaultKind.Stopped)
        group each by each.Node into faults
        let pids = string.Join(' ', faults.Select(each => each.Fault.Pid).Distinct())
        select new Finding($"processes of pods on {faults.Key} are stopped: {Advice.List(faults.Select(each => each.Pod.Key))}",
            "A signal has stopped a container, or the runtime's shim above it. The container then does not work, or cannot be ended.",
            $"{facts.On(faults.Key)}sudo kill -CONT {pids}").Of(faults.Select(each => each.Pod));

    private static IEnumerable<Finding> WithoutVolume(Facts facts) =>
        from each in Faults(facts, PodFaultKind.LostVolume)
        where each.Pod.IsActive
        select new Finding($"the pod {each.Pod.Key} on {each.Node} has lost its volume at {Advice.Quote(each.Fault.Path)}",
            "The folder has been deleted on the machine, so the pod can neither read nor create files there.",
            Restart([each.Pod], facts)).Of(each.Pod);

    private static IEnumerable<Finding> WithoutLogs(Facts facts) =>
        from pod in facts.PodsWithoutLogs
        let node = pod.Spec!.NodeName!
        select new Finding($"the logs of pods on {node} are gone, such as that of {pod.Key}",
            "Their folder has been moved or deleted on the machine, so `kubectl logs` shows nothing, and new lines are lost.",
            $"put the folder back, or wait a minute for the kubelet to begin new logs; if it does not: {facts.On(node)}mk logs "
                + facts.Kind.KubeletLog(node)).Of(pod);

    /// <summary>A node speaks only for its own pods.</summary>
    private static IEnumerable<(string Node, Pod Pod, PodFault Fault)> Faults(Facts facts, PodFaultKind kind) =>
        from node in facts.PodFaults
        from fault in node.Value ?? []
        where fault?.Kind == kind && fault.Pid > 1
        join pod in facts.Objects!.Pods on fault.Pod equals pod.Uid
        where pod.Spec?.NodeName == node.Key && !pod.IsTerminal
        select (node.Key, pod, fault);
}
