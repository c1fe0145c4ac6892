using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Planning;

/// <summary>Compares a pod's spec with what runs. Pure: the same facts give the same plan.</summary>
public static partial class PodPlanner
{
    // How the messages about a kill begin.
    private const string RegularKind = "Container", InitKind = "Init container";

    public static PodPlan Plan(Pod pod, PodRuntimeState state, IContainerHealth health)
    {
        if (!SandboxUsable(pod, state)) return PlanNewSandbox(pod, state, state.Sandbox is { } sandbox ? sandbox.Attempt + 1 : 0);
        if (CauseToRestartAll(pod, state) is { } cause) return new PodPlan { RestartAll = cause };
        var plan = PlanInSandbox(pod, state, health);
        plan = plan with { Kill = [.. plan.Kill, .. KillsOfUnknown(plan, state)] };
        if (plan.KillPod) return plan with { IsFinal = plan.IsFinal || IsFinished(pod, state) };
        return pod.IsBeingDeleted ? plan : plan with { StartEphemeral = NewEphemeralContainers(pod, state) };
    }

    /// <summary>A container that has ended with a code for which its rules restart all containers, or null.</summary>
    public static ContainerRecord? CauseToRestartAll(Pod pod, PodRuntimeState state) => pod.IsBeingDeleted || !SandboxUsable(pod, state)
        ? null
        : (pod.Spec?.InitContainers ?? []).Concat(pod.Spec?.Containers ?? []).Where(c => c.RestartPolicyRules is not null)
            .Select(c => state.Current(c.Name) is { Phase: ContainerPhase.Exited, IsReplaced: false } ended
                && RestartRules.ActionFor(c, ended.ExitCode) == RestartRules.RestartAll ? ended : null)
            .OfType<ContainerRecord>().MinBy(ended => ended.FinishedAt);

    /// <summary>The containers, except sidecars, that the plan kills in order to start them again, in this sandbox or a new one.
    /// </summary>
    public static IEnumerable<ContainerRecord> Replaced(Pod pod, PodRuntimeState state, PodPlan plan) => plan.CreateSandbox
        ? Interrupted(pod, state).Union(state.Containers.Where(r => r.IsRunning && plan.Start.Any(c => c.Name == r.Name)))
        : plan.Kill.Select(k => k.Container).Where(r => plan.Start.Any(c => c.Name == r.Name));

    /// <summary>The running containers, except sidecars, that must run again if their sandbox is stopped.</summary>
    internal static IEnumerable<ContainerRecord> Interrupted(Pod pod, PodRuntimeState state) =>
        state.Containers.Where(r => r.IsRunning && (pod.Spec!.Containers.Any(c => c.Name == r.Name && RestartRules.MayRestart(pod, c))
            || (pod.Spec.InitContainers ?? []).Any(c => c.Name == r.Name && !c.IsSidecar())));

    /// <summary>An ephemeral container is started once, whatever becomes of it and of the sandbox.</summary>
    private static IReadOnlyList<Container> NewEphemeralContainers(Pod pod, PodRuntimeState state) =>
    [
        .. (pod.Spec?.EphemeralContainers ?? []).Where(c => state.Latest(c.Name) is null or { Phase: ContainerPhase.Created })
            .Select(PodContainers.AsContainer),
    ];

    /// <summary>Whether a container that does not run is to be started again.</summary>
    public static bool ShouldStart(Pod pod, Container container, ContainerRecord? record)
    {
        if (pod.IsBeingDeleted) return false;
        if (record is null || record.Phase is ContainerPhase.Created or ContainerPhase.Unknown) return true;
        if (record.IsRunning) return false;
        return record.IsReplaced || RestartRules.ShouldRestart(pod, container, record.ExitCode);
    }

    /// <summary>Whether every container has ended for good, so that the pod is finished.</summary>
    public static bool IsFinished(Pod pod, PodRuntimeState state) =>
        InitFailedForGood(pod, state)
        || (pod.Spec?.Containers ?? []).All(c => state.Latest(c.Name) is { Phase: ContainerPhase.Exited, IsReplaced: false } r
            && !RestartRules.ShouldRestart(pod, c, r.ExitCode));

    /// <summary>Whether only sidecars may restart, so that the pod does not get a second sandbox.</summary>
    internal static bool RunsOnce(Pod pod) => pod.Spec is { RestartPolicy: "Never" } spec
        && !(spec.InitContainers ?? []).Where(c => !c.IsSidecar()).Concat(spec.Containers).Any(c => RestartRules.MayRestart(pod, c));

    private static bool SandboxUsable(Pod pod, PodRuntimeState state)
    {
        if (state.Sandbox is not { Ready: true } sandbox) return false;
        if (state.Sandboxes.Count(s => s.Ready) > 1) return false;
        var wantsHost = pod.Spec?.HostNetwork == true;
        if (sandbox.HostNetwork != wantsHost) return false;
        return wantsHost || sandbox.Addresses.Count > 0;
    }

    private static PodPlan PlanNewSandbox(Pod pod, PodRuntimeState state, uint attempt)
    {
        var containers = pod.Spec?.Containers ?? [];
        if (pod.IsBeingDeleted) return new PodPlan { KillPod = state.AnyRunning, IsFinal = state.AnyRunning && IsFinished(pod, state) };
        var init = pod.Spec?.InitContainers ?? [];
        if (state.Containers.Count > 0 && (RunsOnce(pod) || IsFinished(pod, state)))
            return new PodPlan { KillPod = state.AnyRunning, IsFinal = true };
        var start = containers.Where(c => RunsInEachSandbox(pod, c) || ShouldStart(pod, c, AsEnded(pod, c, state.Latest(c.Name))))
            .ToArray();
        if (start.Length == 0) return new PodPlan { KillPod = state.AnyRunning };
        var plan = new PodPlan { KillPod = state.Sandboxes.Count > 0, CreateSandbox = true, Attempt = attempt };
        return init.Count > 0 ? plan with { StartInit = [init[0]] } : plan with { Start = start };
    }

    /// <summary>As in Kubernetes, a container's own policy Never holds only within a sandbox, unless the pod has that policy too, or has
    /// init containers.</summary>
    private static bool RunsInEachSandbox(Pod pod, Container container) =>
        container.RestartPolicy == "Never" && pod.Spec is { RestartPolicy: not "Never", InitContainers: null or [] };

    // A container in an unknown state may still be running, and two instances would share its volumes and ports.
    private static IEnumerable<ContainerKill> KillsOfUnknown(PodPlan plan, PodRuntimeState state) =>
        from container in plan.AllStarts
        let record = state.Current(container.Name)
        where record is { Phase: ContainerPhase.Unknown }
        let kind = plan.StartInit.Contains(container) ? InitKind : RegularKind
        select new ContainerKill(record, $"{kind} is in \"unknown\" state, try killing it before restart", KillReasons.Unknown);

    // A container still listed as running in a dead sandbox is lost with it.
    private static ContainerRecord? AsEnded(Pod pod, Container container, ContainerRecord? record) => record is { IsRunning: true }
        ? record with { Phase = RestartRules.MayRestart(pod, container) ? ContainerPhase.Unknown : ContainerPhase.Exited }
        : record;

    private static PodPlan PlanInSandbox(Pod pod, PodRuntimeState state, IContainerHealth health)
    {
        if (InitFailedForGood(pod, state)) return new PodPlan { KillPod = true };
        var init = PlanInit(pod, state, health);
        if (!init.Done) return new PodPlan { StartInit = init.Start, Kill = init.Kill };
        var start = new List<Container>();
        var kill = new List<ContainerKill>(init.Kill);
        var kept = 0;
        foreach (var container in pod.Spec?.Containers ?? [])
        {
            var record = state.Current(container.Name) ?? AsEnded(pod, container, state.Latest(container.Name));
            if (record is not { IsRunning: true })
            {
                if (ShouldStart(pod, container, record)) start.Add(container);
                continue;
            }
            var (reason, message) = WhyKill(pod, container, record, health);
            if (reason is null)
            {
                kept++;
                continue;
            }
            var again = !pod.IsBeingDeleted && (record.IsReplaced
                || reason is KillReasons.Changed or KillReasons.Resized || RestartRules.ShouldRestartAfterKill(pod, container));
            kill.Add(new ContainerKill(record, again ? RestartMessage(reason, message) : message!, reason, GraceOf(container, reason)));
            if (again) start.Add(container);
            // Unlike Kubernetes, which would leave the pod without a sandbox, the rules of the container decide when it has exited.
            else if (RestartRules.MayRestart(pod, container)) kept++;
        }
        return kept == 0 && start.Count == 0
            ? new PodPlan { KillPod = true, IsFinal = !pod.IsBeingDeleted }
            : new PodPlan { Kill = kill, Start = start, StartInit = init.Start };
    }

    private static (string? Reason, string? Message) WhyKill(Pod pod, Container container, ContainerRecord record, IContainerHealth health)
    {
        var kind = container.IsSidecar() && pod.Spec!.Containers.All(c => c.Name != container.Name) ? InitKind : RegularKind;
        if (record.Hash != 0 && record.Hash != ContainerHash.Of(container))
            return (KillReasons.Changed, $"{kind} {container.Name} definition changed");
        if (PodResize.NeedsRestart(pod, container, record))
            return (KillReasons.Resized, $"Container {container.Name} resize requires restart");
        if (health.LivenessFailed(record.Id)) return (KillReasons.Liveness, $"{kind} {container.Name} failed liveness probe");
        if (health.StartupFailed(record.Id)) return (KillReasons.Startup, $"{kind} {container.Name} failed startup probe");
        if (record.IsReplaced) return (KillReasons.Interrupted, $"Stopping container {container.Name} was interrupted");
        return (null, null);
    }

    private static string RestartMessage(string reason, string? message) =>
        reason == KillReasons.Resized ? message! : message + ", will be restarted";

    private static long? GraceOf(Container container, string reason) => reason switch
    {
        KillReasons.Liveness => container.LivenessProbe?.TerminationGracePeriodSeconds,
        KillReasons.Startup => container.StartupProbe?.TerminationGracePeriodSeconds,
        _ => null,
    };
}

/// <summary>Names for the causes of a kill.</summary>
public static class KillReasons
{
    public const string Changed = "Changed";
    public const string Resized = "Resized";
    public const string RestartAll = "RestartAll";
    public const string Liveness = "LivenessProbe";
    public const string Startup = "StartupProbe";
    public const string Interrupted = "Interrupted";
    public const string Unknown = "Unknown";
}
