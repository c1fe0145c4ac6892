namespace MiniKube.Node.Kubelet.Images;

/// <summary>One attempt to pull an image, with one set of credentials or none.</summary>
public sealed record PullAttempt(Pod Pod, ImageName Name, Cri.AuthConfig? Credentials, Cri.PodSandboxConfig Sandbox)
{
    /// <summary>What another pod must have to use the image without a pull; null if all pods may.</summary>
    internal Cri.AuthConfig? Proof { get; init; } = Credentials;
}

/// <summary>Pulls images to the node, and records in <see cref="ImageAccess"/> who may use them.</summary>
public interface IImagePulls
{
    /// <exception cref="RuntimeException">The pull has failed.</exception>
    Task<Cri.Image> PullAsync(PullAttempt pull, CancellationToken cancellationToken);

    /// <summary>False if the image may come from a pull whose credentials have not been recorded yet.</summary>
    Task<bool> IsRecordedAsync(Cri.Image image, CancellationToken cancellationToken);

    /// <summary>False if the files of the image are damaged, and only a pull can repair them.</summary>
    Task<bool> EnsureIntactAsync(Cri.Image image, CancellationToken cancellationToken) => Task.FromResult(true);
}

/// <summary>Decides when a pull may begin, like the tokens of Kubernetes' parallel image puller.</summary>
public interface IPullSlots
{
    /// <returns>Frees the slot when disposed.</returns>
    Task<IDisposable> EnterAsync(Pod pod, CancellationToken cancellationToken);
}
