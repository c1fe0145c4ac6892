using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>Starts sandboxes and containers in the turns of a <see cref="StartQueue"/>.</summary>
public sealed class QueuedRuntime(IPodRuntime inner, StartQueue queue) : IPodRuntime
{
    public Task<string> RunPodSandboxAsync(Pod pod, Cri.PodSandboxConfig config, string handler, CancellationToken cancellationToken) =>
        queue.SandboxAsync(pod, () => inner.RunPodSandboxAsync(pod, config, handler, cancellationToken), cancellationToken);

    public Task<string> CreateContainerAsync(Pod pod, string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken) => inner.CreateContainerAsync(pod, sandboxId, config, sandbox, cancellationToken);

    public Task StartContainerAsync(Pod pod, string id, CancellationToken cancellationToken) =>
        queue.ContainerAsync(pod, () => inner.StartContainerAsync(pod, id, cancellationToken), cancellationToken);
}
