namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>The calls of <see cref="IContainerRuntime"/> that start a pod, each with the pod for which it is made.</summary>
public interface IPodRuntime
{
    /// <inheritdoc cref="IContainerRuntime.RunPodSandboxAsync"/>
    Task<string> RunPodSandboxAsync(Pod pod, Cri.PodSandboxConfig config, string handler, CancellationToken cancellationToken);

    /// <returns>The ID of the container.</returns>
    Task<string> CreateContainerAsync(Pod pod, string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken);

    Task StartContainerAsync(Pod pod, string id, CancellationToken cancellationToken);
}

/// <summary>Passes the calls to the runtime.</summary>
public sealed class PodRuntime(IContainerRuntime runtime) : IPodRuntime
{
    public Task<string> RunPodSandboxAsync(Pod pod, Cri.PodSandboxConfig config, string handler, CancellationToken cancellationToken) =>
        runtime.RunPodSandboxAsync(config, handler, cancellationToken);

    public Task<string> CreateContainerAsync(Pod pod, string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken) => runtime.CreateContainerAsync(sandboxId, config, sandbox, cancellationToken);

    public Task StartContainerAsync(Pod pod, string id, CancellationToken cancellationToken) =>
        runtime.StartContainerAsync(id, cancellationToken);
}
