namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>The container runtime of this node, as the CRI gives it. Every call may throw <see cref="RuntimeException"/>
/// with the runtime's own words; a call whose token is cancelled throws <see cref="OperationCanceledException"/>.</summary>
public interface IContainerRuntime
{
    Task<Cri.VersionResponse> VersionAsync(CancellationToken cancellationToken);

    Task<Cri.StatusResponse> StatusAsync(CancellationToken cancellationToken);

    /// <summary>Tells the runtime's network which range this node's pods take their addresses from.</summary>
    Task UpdatePodCidrAsync(string podCidr, CancellationToken cancellationToken);

    /// <returns>The id of a running sandbox with its network set up.</returns>
    Task<string> RunPodSandboxAsync(Cri.PodSandboxConfig config, string runtimeHandler, CancellationToken cancellationToken);

    /// <summary>Kills what runs in the sandbox and takes its network down. Idempotent.</summary>
    Task StopPodSandboxAsync(string id, CancellationToken cancellationToken);

    Task RemovePodSandboxAsync(string id, CancellationToken cancellationToken);

    /// <summary>The highest attempt comes first. Within one pod, that is the newest, even if the clock was set back.</summary>
    /// <param name="podUid">Only this pod's sandboxes; null for all that a kubelet made. If those do not fit into one response, the
    /// stopped ones are omitted.</param>
    Task<IReadOnlyList<Cri.PodSandbox>> ListPodSandboxesAsync(string? podUid, CancellationToken cancellationToken);

    /// <returns>Null when the sandbox is gone.</returns>
    Task<Cri.PodSandboxStatus?> PodSandboxStatusAsync(string id, CancellationToken cancellationToken);

    /// <returns>The file of a sandbox's network namespace; null if the runtime does not name it.</returns>
    Task<string?> NetworkNamespaceAsync(string sandboxId, CancellationToken cancellationToken);

    Task<string> CreateContainerAsync(string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken);

    Task StartContainerAsync(string id, CancellationToken cancellationToken);

    /// <summary>Changes the limits of a running container.</summary>
    Task UpdateContainerResourcesAsync(string id, Cri.LinuxContainerResources resources, CancellationToken cancellationToken);

    /// <summary>Asks the container to end, and kills it after <paramref name="grace"/>. Returns when it has ended.</summary>
    Task StopContainerAsync(string id, TimeSpan grace, CancellationToken cancellationToken);

    Task RemoveContainerAsync(string id, CancellationToken cancellationToken);

    /// <summary>The highest attempt comes first. For one container of a pod, that is the newest, even if the clock was set back.</summary>
    Task<IReadOnlyList<Cri.Container>> ListContainersAsync(string? podUid, CancellationToken cancellationToken);

    /// <returns>Null when the container is gone.</returns>
    Task<Cri.ContainerStatus?> ContainerStatusAsync(string id, CancellationToken cancellationToken);

    /// <summary>Runs a command in the container and collects its output.</summary>
    /// <exception cref="TimeoutException">The command did not end in time.</exception>
    Task<Cri.ExecSyncResponse> ExecSyncAsync(string id, IEnumerable<string> command, TimeSpan timeout, CancellationToken cancellationToken);

    /// <returns>The address of the runtime's streaming server for one session.</returns>
    Task<Uri> ExecAsync(Cri.ExecRequest request, CancellationToken cancellationToken);

    Task<Uri> AttachAsync(Cri.AttachRequest request, CancellationToken cancellationToken);

    Task ReopenContainerLogAsync(string id, CancellationToken cancellationToken);

    /// <summary>Omits the containers of a pod if the runtime does not return their statistics in time.</summary>
    Task<IReadOnlyList<Cri.ContainerStats>> ListContainerStatsAsync(CancellationToken cancellationToken);

    Task<IReadOnlyList<Cri.FilesystemUsage>> ImageFileSystemsAsync(CancellationToken cancellationToken);
}

/// <summary>The image side of the runtime.</summary>
public interface IImageService
{
    /// <returns>Null when the image is not on this node.</returns>
    Task<Cri.Image?> ImageStatusAsync(string image, CancellationToken cancellationToken);

    /// <returns>The reference by which the pulled image is known to the runtime.</returns>
    Task<string> PullImageAsync(string image, Cri.AuthConfig? auth, Cri.PodSandboxConfig? sandbox, CancellationToken cancellationToken);

    Task<IReadOnlyList<Cri.Image>> ListImagesAsync(CancellationToken cancellationToken);

    Task RemoveImageAsync(string image, CancellationToken cancellationToken);
}

/// <summary>A runtime call failed. <see cref="Exception.Message"/> is in the form the field prints:
/// <c>rpc error: code = NotFound desc = …</c>.</summary>
public sealed class RuntimeException(string code, string detail, Exception? inner = null)
    : Exception($"rpc error: code = {code} desc = {detail}", inner)
{
    public string Code { get; } = code;

    /// <summary>The runtime's own words.</summary>
    public string Detail { get; } = detail;

    public bool IsNotFound => Code == "NotFound";

    /// <summary>The response exceeds the size limit of a message.</summary>
    public bool IsTooLarge => Code == "ResourceExhausted";
}
