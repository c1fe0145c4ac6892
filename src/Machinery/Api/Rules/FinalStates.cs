using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The containers of a pod that are reported as terminated and may not be restarted. The API server refuses a status in which
/// one of them is not terminated, so a kubelet must not send one.</summary>
public static class FinalStates
{
    /// <returns>Their statuses by name, each with its position in its list. The same holds for the other lists.</returns>
    public static Dictionary<string, (int Index, ContainerStatus Status)> OfMain(Pod pod) =>
        RestartRules.MayRestartAll(pod.Spec) ? [] : Find(pod.Status?.ContainerStatuses, pod.Spec?.Containers, pod.Spec?.RestartPolicy);

    /// <summary>The init containers of a pod that always restarts run again in each new sandbox.</summary>
    public static Dictionary<string, (int Index, ContainerStatus Status)> OfInit(Pod pod) =>
        pod.Spec?.RestartPolicy is not ("Never" or "OnFailure") || RestartRules.MayRestartAll(pod.Spec)
            ? []
            : Find(pod.Status?.InitContainerStatuses, pod.Spec.InitContainers, pod.Spec.RestartPolicy);

    public static Dictionary<string, (int Index, ContainerStatus Status)> OfEphemeral(Pod pod) =>
        Find(pod.Status?.EphemeralContainerStatuses, null, "Never");

    private static Dictionary<string, (int Index, ContainerStatus Status)> Find(IReadOnlyList<ContainerStatus>? statuses,
        IReadOnlyList<Container>? containers, string? podPolicy)
    {
        Dictionary<string, (int, ContainerStatus)> final = [];
        ILookup<string, Container>? byName = null;
        foreach (var (i, status) in (statuses ?? []).Index())
        {
            if (status.State?.Terminated is not { } ended) continue;
            byName ??= (containers ?? []).ToLookup(c => c.Name);
            if (byName[status.Name].FirstOrDefault() is not { } spec || !RestartRules.ShouldRestart(spec, podPolicy, ended.ExitCode))
                final.TryAdd(status.Name, (i, status));
        }
        return final;
    }
}
