using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>Applies the pod failure policy of a Job to a failed pod: the action of the first matching rule, and the reason.</summary>
/// <param name="Action"><c>Count</c> if no rule matches.</param>
public sealed record PodFailure(string Action, string Message)
{
    public const string Count = "Count";
    public const string Ignore = "Ignore";
    public const string FailIndex = "FailIndex";
    public const string FailJob = "FailJob";

    /// <summary>Whether the failure counts towards the back-off limits.</summary>
    public bool Counts => Action != Ignore;

    public static PodFailure Of(Job job, Pod pod)
    {
        var rules = job.Spec?.PodFailurePolicy?.Rules ?? [];
        for (var i = 0; i < rules.Count; i++)
        {
            if (Match(rules[i], pod) is { } matched)
                return new PodFailure(rules[i].Action, $"{matched} matching {rules[i].Action} rule at index {i}");
        }
        return new PodFailure(Count, "");
    }

    /// <summary>Whether a pod is replaced only after it has ended, not when it is being deleted.</summary>
    public static bool WaitsForEnd(Job job) => job.Spec is { PodReplacementPolicy: "Failed" } or { PodFailurePolicy: not null };

    /// <summary>A pod that is being deleted has failed at once, unless the Job waits for its end.</summary>
    public static bool HasFailed(Job job, Pod pod) =>
        pod.IsTerminal ? pod.Phase == PodPhase.Failed : pod.IsBeingDeleted && !WaitsForEnd(job);

    private static string? Match(PodFailurePolicyRule rule, Pod pod)
    {
        if (rule.OnExitCodes is { } codes)
        {
            var failed =
                (pod.Status?.ContainerStatuses ?? []).Concat(pod.Status?.InitContainerStatuses ?? []).FirstOrDefault(
                    c => Matches(codes, c));
            return failed is null
                ? null
                : $"Container {failed.Name} for pod {pod.Key} failed with exit code {failed.State!.Terminated!.ExitCode}";
        }
        var condition =
            (pod.Status?.Conditions
                ?? []).FirstOrDefault(c => rule.OnPodConditions?.Any(p => p.Type == c.Type && (p.Status ?? "True") == c.Status) == true);
        return condition is null ? null : $"Pod {pod.Key} has condition {condition.Type}";
    }

    /// <summary>Exit code 0 is not a failure and never matches.</summary>
    private static bool Matches(PodFailurePolicyOnExitCodesRequirement codes, ContainerStatus container) =>
        container.State?.Terminated is { ExitCode: not 0 } ended
        && (string.IsNullOrEmpty(codes.ContainerName) || codes.ContainerName == container.Name)
        && codes.Values.Contains(ended.ExitCode) == (codes.Operator == "In");
}
