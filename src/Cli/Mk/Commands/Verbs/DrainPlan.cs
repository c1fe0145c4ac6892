using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>Which pods leave a node that is drained, and which ones stop the drain.</summary>
internal sealed record DrainPlan(List<Pod> Leaving, List<string> Problems, List<string> Warnings)
{
    public static async Task<DrainPlan> ReadAsync(ApiSession session, string node, DrainConsent consent,
        CancellationToken cancellationToken)
    {
        var path = ApiPath.With(ApiPath.Of<Pod>(), ApiPath.Parameter("fieldSelector", "spec.nodeName=" + node));
        List<(Pod Pod, Verdict Verdict)> pods = [];
        foreach (var pod in (await session.ListAsync<PodList>(path, cancellationToken)).Items)
            pods.Add((pod, Judge(await WithoutMissingDaemonSetAsync(session, pod, cancellationToken), consent)));

        List<string> Remarks(bool problems) =>
        [
            .. pods.Where(p => p.Verdict.Remark is not null && p.Verdict.IsProblem == problems).GroupBy(p => p.Verdict.Remark)
                .Select(same => $"{same.Key}: {string.Join(", ", same.Select(p => p.Pod.Key))}"),
        ];
        return new DrainPlan([.. pods.Where(p => p.Verdict.Leaves).Select(p => p.Pod)], Remarks(problems: true), Remarks(problems: false));
    }

    private static Verdict Judge(Pod pod, DrainConsent consent)
    {
        if (pod.Annotations.ContainsKey(MirrorPod.Annotation)) return new(Leaves: false);
        if (pod.IsTerminal) return new(Leaves: true);
        if (pod.ControllerRef is { Kind: "DaemonSet", ApiVersion: "apps/v1" })
        {
            return consent.IgnoresDaemonSets
                ? new(Leaves: false, "ignoring DaemonSet-managed Pods")
                : Problem("DaemonSet-managed Pods (use --ignore-daemonsets to ignore)");
        }

        if (!consent.DeletesEmptyDirs && pod.Spec?.Volumes?.Any(v => v.EmptyDir is not null) == true)
            return Problem("Pods with local storage (use --delete-emptydir-data to override)");
        return pod.ControllerRef is not null ? new(Leaves: true)
            : consent.DeletesBarePods ? new(Leaves: true, "deleting Pods that declare no controller")
            : Problem("Pods that declare no controller (use --force to override)");
    }

    private static Verdict Problem(string pods) => new(Leaves: false, "cannot delete " + pods, IsProblem: true);

    /// <summary>A pod that names a DaemonSet that does not exist has no controller.</summary>
    private static async Task<Pod> WithoutMissingDaemonSetAsync(ApiSession session, Pod pod, CancellationToken cancellationToken)
    {
        if (pod.ControllerRef is not { Kind: "DaemonSet", ApiVersion: "apps/v1" } owner) return pod;
        var orphan = pod with { Metadata = pod.Metadata! with { OwnerReferences = null } };
        if (NameRules.Dns1123Subdomain(owner.Name ?? "") is not null) return orphan;
        try
        {
            await session.GetAsync(ApiPath.Of<DaemonSet>(pod.Namespace, owner.Name), cancellationToken);
            return pod;
        }
        catch (StatusException e) when (e.IsNotFound || e.IsForbidden)
        {
            return e.IsNotFound ? orphan : pod; // a node that drains itself may not read DaemonSets
        }
    }

    private sealed record Verdict(bool Leaves, string? Remark = null, bool IsProblem = false);
}

/// <summary>What the flags of <c>mk drain</c> allow.</summary>
internal sealed record DrainConsent(bool IgnoresDaemonSets, bool DeletesEmptyDirs, bool DeletesBarePods);
