using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Whether an ended container runs again: the container's own rules first, then its policy, then the pod's.</summary>
public static class RestartRules
{
    /// <summary>The action of a rule that restarts the whole pod in its sandbox, beginning with the init containers.</summary>
    public const string RestartAll = "RestartAllContainers";

    public static bool ShouldRestart(Pod pod, Container container, int exitCode) =>
        ShouldRestart(container, Policy(pod, container), exitCode);

    /// <summary>The same for a container whose pod has the given policy.</summary>
    public static bool ShouldRestart(Container container, string? podPolicy, int exitCode)
    {
        if (ActionFor(container, exitCode) is not null) return true;
        return (container.RestartPolicy is { Length: > 0 } own ? own : podPolicy) switch
        {
            "Never" => false,
            "OnFailure" => exitCode != 0,
            _ => true,
        };
    }

    /// <summary>The action of the first rule that matches, or null.</summary>
    public static string? ActionFor(Container container, int exitCode) =>
        container.RestartPolicyRules?.FirstOrDefault(rule => Matches(rule.ExitCodes, exitCode))?.Action;

    public static bool MayRestart(Pod pod, Container container) =>
        Policy(pod, container) != "Never" || container.RestartPolicyRules is { Count: > 0 };

    public static bool MayRestartAll(PodSpec? spec) => (spec?.Containers ?? []).Concat(spec?.InitContainers ?? [])
        .Any(c => c.RestartPolicyRules?.Any(rule => rule.Action == RestartAll) == true);

    /// <summary>For a container that a failed probe ends: it counts as failed, whatever its exit code.</summary>
    public static bool ShouldRestartAfterKill(Pod pod, Container container) => Policy(pod, container) != "Never";

    /// <summary>The policy in force. A plain init container of an Always pod is tried again only until it succeeds.</summary>
    public static string Policy(Pod pod, Container container)
    {
        if (!string.IsNullOrEmpty(container.RestartPolicy)) return container.RestartPolicy;
        var policy = pod.Spec?.RestartPolicy is { Length: > 0 } p ? p : "Always";
        var isInit = (pod.Spec?.InitContainers ?? []).Any(c => c.Name == container.Name) && !container.IsSidecar();
        return isInit && policy == "Always" ? "OnFailure" : policy;
    }

    private static bool Matches(ContainerRestartRuleOnExitCodes? codes, int exitCode) => codes?.Operator switch
    {
        "In" => codes.Values?.Contains(exitCode) == true,
        "NotIn" => codes.Values?.Contains(exitCode) != true,
        _ => false,
    };
}
