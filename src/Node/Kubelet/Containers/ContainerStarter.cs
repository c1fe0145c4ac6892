using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Tracing;
using MiniKube.Node.Kubelet.Devices;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>What a container is started into.</summary>
public sealed record StartContext(Pod Pod, string SandboxId, Cri.PodSandboxConfig Sandbox, IReadOnlyList<string> PodAddresses,
    PodVolumes Volumes)
{
    /// <summary>What ran in the pod before the start.</summary>
    public PodRuntimeState Runtime { get; init; } = PodRuntimeState.Empty;

    internal PodDevices Devices { get; init; } = PodDevices.None;

    public string? EmptyDirOf(string volume) =>
        Pod.Spec?.Volumes?.Any(v => v.Name == volume && v.EmptyDir is not null) == true ? Volumes.ByName[volume].HostPath : null;

    /// <summary>The id of the container whose process namespace an ephemeral container joins; null for every other container.</summary>
    /// <exception cref="ContainerConfigException">The target does not exist.</exception>
    public string? TargetOf(Container container)
    {
        var name = Pod.Spec?.EphemeralContainers?.FirstOrDefault(c => c.Name == container.Name)?.TargetContainerName;
        if (string.IsNullOrEmpty(name)) return null;
        return Runtime.Current(name)?.Id ?? throw new ContainerConfigException($"unable to find target container {name}");
    }
}

/// <summary>Starts one container, in the steps of Kubernetes' <c>startContainer</c>.</summary>
public sealed class ContainerStarter(
    ImagePuller images, ISubPathMounter subPaths, ContainerConfigGenerator configs, IPodRuntime runtime, PostStartHooks postStart,
    IReadOnlyList<IPodGuard> guards, RuntimeIdIndex ids, ContainerLogLinks logLinks, IEventRecorder events)
{
    /// <exception cref="StartException">It could not be started; carries the waiting reason.</exception>
    public async Task StartAsync(StartContext context, Container container, int restartCount, CancellationToken cancellationToken)
    {
        // Step 1: Pull the image.
        var image = await images.EnsureAsync(context.Pod, container, context.Sandbox, cancellationToken);

        using var step = TraceStep.Current?.Begin("start", $"Has the runtime create and start the container {container.Name}.")
            .OfContainer(container.Name);
        string id;
        using (var mounts = await subPaths.BeginAsync(context.Pod, container, cancellationToken))
        {
            // Step 2: Create the container.
            var config = await GenerateConfigAsync(context, container, restartCount, image, mounts, cancellationToken);
            id = await CreateContainerAsync(context, container, config, cancellationToken);

            // Step 3: Start the container.
            await StartContainerAsync(context.Pod, container, id, cancellationToken);
            logLinks.Add(context.Pod, container.Name, id, Path.Combine(context.Sandbox.LogDirectory, config.LogPath));
        }

        // Step 4: Execute the postStart hook.
        await postStart.RunAsync(context, container, id, cancellationToken);
    }

    private async Task<Cri.ContainerConfig> GenerateConfigAsync(StartContext context, Container container, int restartCount,
        PresentImage image, SubPathMounts mounts, CancellationToken cancellationToken)
    {
        try
        {
            return await configs.GenerateAsync(context, container, restartCount, image, mounts, cancellationToken);
        }
        catch (Exception e) when (e is ContainerConfigException or ObjectUnavailableException or IOException or DeviceException)
        {
            throw Failed(context.Pod, container, "CreateContainerConfigError", e.Message);
        }
    }

    private async Task<string> CreateContainerAsync(StartContext context, Container container, Cri.ContainerConfig config,
        CancellationToken cancellationToken)
    {
        var pod = context.Pod;
        try
        {
            var id = await runtime.CreateContainerAsync(pod, context.SandboxId, config, context.Sandbox, cancellationToken);
            foreach (var guard in guards) await guard.PreStartContainerAsync(pod, container.Name, id, cancellationToken);
            ids.Add(id, pod.Uid);
            events.Event(pod.Part(container.Name), "Normal", "Created", "Container created");
            return id;
        }
        catch (Exception e) when (e is RuntimeException or IOException or VolumeException)
        {
            throw Failed(pod, container, "CreateContainerError", (e as RuntimeException)?.Detail ?? e.Message);
        }
    }

    private async Task StartContainerAsync(Pod pod, Container container, string id, CancellationToken cancellationToken)
    {
        postStart.Expect(container, id);
        try
        {
            await runtime.StartContainerAsync(pod, id, cancellationToken);
            events.Event(pod.Part(container.Name), "Normal", "Started", "Container started");
        }
        catch (RuntimeException e)
        {
            postStart.Abandon(id);
            throw Failed(pod, container, "RunContainerError", e.Detail, id);
        }
    }

    /// <summary>The runtime quotes the command, and the kubelet a sub-path or a line of an env file. Variables are expanded by then.
    /// </summary>
    private static bool MayQuoteSecret(Container container, string reason)
    {
        var hasSecrets = container.EnvFrom?.Any(from => from.SecretRef is not null) == true
            || container.Env?.Any(v => v.ValueFrom?.SecretKeyRef is not null) == true;
        var isExpanded = reason != "CreateContainerConfigError" || container.VolumeMounts?.Any(m => m.SubPathExpr is not null) == true;
        return (hasSecrets && isExpanded) || container.Env?.Any(v => v.ValueFrom?.FileKeyRef is not null) == true;
    }

    /// <param name="id">Is replaced in the event by the container's name, so that repeated failures are counted together.</param>
    private StartException Failed(Pod pod, Container container, string reason, string problem, string? id = null)
    {
        if (MayQuoteSecret(container, reason))
            TraceStep.Current?.Fail($"{reason}; the message could quote a Secret, so it is only in the Events of the pod");
        var message = id is null ? problem : problem.Replace(id, container.Name, StringComparison.Ordinal);
        events.Event(pod.Part(container.Name), "Warning", "Failed", $"Error: {message}");
        return new StartException(reason, problem);
    }
}
