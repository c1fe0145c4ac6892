using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Warns a pod whose SELinux labels have no effect. Kubernetes ignores them in silence on such a node.</summary>
/// <param name="readConfiguration">Returns the JSON of the runtime's verbose status.</param>
internal sealed class UnappliedLabels(IPodRuntime inner, Func<CancellationToken, Task<string?>> readConfiguration, IEventRecorder events)
    : IPodRuntime
{
    public bool HasSeLinux { get; init; } = SeLinux.IsEnabled;

    public async Task<string> RunPodSandboxAsync(Pod pod, Cri.PodSandboxConfig config, string handler, CancellationToken cancellationToken)
    {
        if (HasLabels(pod) && await FindObstacleAsync(cancellationToken) is { } reason)
            events.Event(pod, "Warning", "SELinuxNotApplied",
                $"The node does not apply seLinuxOptions to containers and volumes: {reason}");
        return await inner.RunPodSandboxAsync(pod, config, handler, cancellationToken);
    }

    public Task<string> CreateContainerAsync(Pod pod, string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken) => inner.CreateContainerAsync(pod, sandboxId, config, sandbox, cancellationToken);

    public Task StartContainerAsync(Pod pod, string id, CancellationToken cancellationToken) =>
        inner.StartContainerAsync(pod, id, cancellationToken);

    private static bool HasLabels(Pod pod) => (pod.Spec?.InitContainers ?? []).Concat(pod.Spec?.Containers ?? [])
        .Select(c => c.SecurityContext?.SeLinuxOptions).Append(pod.Spec?.SecurityContext?.SeLinuxOptions)
        .Any(label => $"{label?.User}{label?.Role}{label?.Type}{label?.Level}".Length > 0);

    private async Task<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        if (!HasSeLinux) return "its kernel runs without SELinux";
        try
        {
            var settings = JsonNode.Parse(await readConfiguration(cancellationToken) ?? "{}") as JsonObject;
            return settings?["enableSelinux"]?.GetValueKind() == JsonValueKind.False ? "its containerd runs without enable_selinux" : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
