using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>Has the pause image checked, which no pod names.</summary>
internal sealed class CheckedSandboxes(IPodRuntime inner, IImageService images, ImageRepair repair) : IPodRuntime
{
    public async Task<string> RunPodSandboxAsync(Pod pod, Cri.PodSandboxConfig config, string handler, CancellationToken cancellationToken)
    {
        if (await images.ImageStatusAsync(CriRuntime.PauseImage, cancellationToken) is { } pause)
            await repair.EnsureIntactAsync(pause, cancellationToken);
        return await inner.RunPodSandboxAsync(pod, config, handler, cancellationToken);
    }

    public Task<string> CreateContainerAsync(Pod pod, string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken) => inner.CreateContainerAsync(pod, sandboxId, config, sandbox, cancellationToken);

    public Task StartContainerAsync(Pod pod, string id, CancellationToken cancellationToken) =>
        inner.StartContainerAsync(pod, id, cancellationToken);
}
