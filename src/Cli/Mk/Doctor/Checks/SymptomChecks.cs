using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>What goes wrong for a cause that no check knows. These checks look at effects only, and report them while they last.</summary>
internal static class SymptomChecks
{
    /// <summary>Something that has not happened for this long is over, unless it is known to repeat more slowly.</summary>
    public static readonly TimeSpan Recent = TimeSpan.FromMinutes(2);

    private const int MinRepeats = 3;

    /// <summary>Warnings that end sooner belong to a start, such as that of a volume that is not bound yet.</summary>
    private static readonly TimeSpan MinWarningSpan = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxPause = TimeSpan.FromHours(1);

    /// <summary>A container that waits to be restarted has a finding of its own.</summary>
    public static IEnumerable<Finding> NoContainerRestarts(Facts facts) =>
        from pod in facts.Api!.Pods
        where pod.IsActive && PodChecks.FailureOf(pod, facts.Now) is null
        from container in (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? [])
        where container.State?.Running is not null && IsRestarting(container, pod, facts)
        group (pod, container) by container.LastState!.Terminated!.Reason into same
        let first = same.First()
        let names = Advice.List(same.Select(each => $"{each.pod.Key} ({each.container.RestartCount} restarts)"))
        select new Finding($"containers keep ending ({same.Key}): {names}",
            "They drop their connections and their work each time." + facts.Api!.LastWarning(first.pod),
            $"kubectl logs {first.pod.Name} -n {first.pod.Namespace} -c {first.container.Name} --previous")
            .Of(same.Select(each => each.pod));

    public static IEnumerable<Finding> NoWarningRepeats(Facts facts) =>
        from warning in facts.Api!.Warnings
        where IsRepeating(warning, facts.Now) && !IsOverOrReported(warning, facts)
        group warning by warning.Reason into same
        let first = same.First()
        select new Finding($"warnings repeat ({same.Key}): {Advice.List(same.Select(w => Subject(w.InvolvedObject)))}",
            Advice.Quote(first.Message),
            $"kubectl get events -n {first.Namespace} --field-selector type=Warning");

    public static IEnumerable<Finding> NoUnitHasFailed(Facts facts) =>
        from machine in facts.Checkups
        from unit in machine.Value?.FailedUnits ?? []
        where !machine.Value!.MissingMounts.Contains(unit)
        let word = Advice.UnitWord(unit)
        select new Finding($"the unit {unit} has failed on {machine.Key}",
            $"The cluster does not need it, but a pod might. `journalctl -u {word}` says why, "
                + $"and `sudo systemctl reset-failed {word}` dismisses the failure.",
            $"{facts.On(machine.Key)}sudo systemctl restart {word}");

    public static IEnumerable<Finding> NoLimitActs(Facts facts) =>
        from limit in facts.Limits.Concat(facts.Checkups.Values.SelectMany(checkup => checkup?.Limits ?? []))
        where limit.SecondsAgo < Recent.TotalSeconds
        group limit.Component by limit.Name into same
        select new Finding($"MiniKube's limit {same.Key} has acted in {Advice.List(same)}",
            "In the last two minutes, it has refused or dropped something, or made it wait for long. Kubernetes does not have this limit.",
            $"look up {same.Key} in docs/reference/limits.md or docs/reference/limits-for-tenants.md");

    public static string? UnexaminedMachines(Facts facts) =>
        Advice.List(facts.Checkups.Where(machine => machine.Value is null).Select(machine => machine.Key)) is [_, ..] names
            ? $"unknown for {names}"
            : null;

    public static DateTimeOffset? LastSeen(Event warning) =>
        warning.Series?.LastObservedTime?.Value ?? warning.LastTimestamp?.Value ?? warning.EventTime?.Value;

    /// <summary>A container counts until it has run twice as long as it did the last time.</summary>
    private static bool IsRestarting(ContainerStatus container, Pod pod, Facts facts)
    {
        if (container.LastState?.Terminated is not { FinishedAt.Value: var ended } last) return false;
        if (container.RestartCount < 2 && last.Reason != "OOMKilled") return false;

        // A reboot ends all containers.
        var kubelet = facts.Processes.FirstOrDefault(p => p.Process.Name == $"kubelet-{pod.Spec?.NodeName}");
        var nodeStart = facts.Now - kubelet?.Uptime;
        if (last.Reason is "Unknown" or "ContainerStatusUnknown" || last.StartedAt?.Value < nodeStart) return false;

        var lastRun = container.RestartCount >= MinRepeats ? ended - last.StartedAt?.Value : null;
        return facts.Now - ended < Patience(lastRun, atLeast: Recent);
    }

    private static bool IsRepeating(Event warning, DateTimeOffset now)
    {
        var count = warning.Series?.Count ?? warning.Count ?? 1;
        var span = LastSeen(warning) - (warning.FirstTimestamp?.Value ?? warning.EventTime?.Value);
        return count >= MinRepeats && span >= MinWarningSpan && now - LastSeen(warning) < Patience(span / (count - 1), MinWarningSpan);
    }

    /// <summary>How long after its last time something may be expected again.</summary>
    private static TimeSpan Patience(TimeSpan? period, TimeSpan atLeast) =>
        TimeSpan.FromTicks(Math.Clamp(2 * (period?.Ticks ?? 0), atLeast.Ticks, MaxPause.Ticks));

    private static bool IsOverOrReported(Event warning, Facts facts)
    {
        if (warning.InvolvedObject is not { Kind: "Pod" } subject) return false;
        if (facts.Api!.Pods.FirstOrDefault(p => p.Uid == subject.Uid) is not { IsActive: true } pod) return true;

        var hasRecovered = pod.IsReady && pod.Condition("Ready")?.LastTransitionTime?.Value >= LastSeen(warning);
        return hasRecovered || PodChecks.FailureOf(pod, facts.Now) is not null;
    }

    private static string Subject(ObjectReference? subject) =>
        $"{subject?.Kind} {(subject?.Namespace is { Length: > 0 } ns ? $"{ns}/" : "")}{subject?.Name}";
}
