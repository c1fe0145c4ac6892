using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Protections.ImageChecks;
using MiniKube.Node.Kubelet.Protections.NamespaceBudgets;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Protections.Turns;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>What a container is started into.</summary>
public sealed record StartContext(Pod Pod, string SandboxId, Cri.PodSandboxConfig Sandbox, IReadOnlyList<string> PodAddresses,
    PodVolumes Volumes)
{
    /// <summary>What ran in the pod before the start.</summary>
    public PodRuntimeState Runtime { get; init; } = PodRuntimeState.Empty;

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

/// <summary>Gives the Services that environments mention.</summary>
public interface IServiceSource
{
    /// <exception cref="ObjectUnavailableException">They were not read yet.</exception>
    IReadOnlyCollection<Service> List();
}

/// <summary>Starts one container: image, environment, mounts, create, start, postStart hook.</summary>
public sealed class ContainerStarter(
    IContainerRuntime runtime, ImagePuller images, ImageCheck imageCheck, EnvironmentBuilder environments, IServiceSource services,
    ConfigBudget budget, EnvironmentCheckpoint checkpoint, StartQueue queue,
    HookRunner hooks, ProbeResults probes, IEventRecorder events, KubeletPaths paths, NodeEnvironment node, RuntimeIdIndex ids,
    SubPathMonitor subPathMonitor, PodDiskGuard disks, ContainerKiller killer)
{
    private static readonly TimeSpan HookTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The longest grace period after a failed postStart hook, because the pod's other containers wait meanwhile.</summary>
    private const long LongestGraceSeconds = 30;

    /// <exception cref="StartException">It could not be started; carries the waiting reason.</exception>
    public async Task StartAsync(StartContext context, Container container, int restartCount, CancellationToken cancellationToken)
    {
        var image = await images.EnsureAsync(context.Pod, container, context.Sandbox, cancellationToken);
        var id = "";
        await queue.SubPathsAsync(context.Pod, container,
            async () => id = await CreateAndStartAsync(context, container, restartCount, image, cancellationToken), cancellationToken);
        if (container.Lifecycle?.PostStart is { } hook) await RunPostStartAsync(context, container, id, hook, cancellationToken);
    }

    private async Task<string> CreateAndStartAsync(StartContext context, Container container, int restartCount, PresentImage image,
        CancellationToken cancellationToken)
    {
        using var subPaths = subPathMonitor.Begin(context.Pod, container.Name);
        var config = await ConfigureAsync(context, container, restartCount, image, subPaths, cancellationToken);
        var id = await CreateAsync(context, container, config, cancellationToken);
        ids.Add(id, context.Pod.Uid);
        events.Event(context.Pod.Part(container.Name), "Normal", "Created", $"Created container: {container.Name}");
        if (container.Lifecycle?.PostStart is not null) probes.SetStarting(id, true);
        await StartAsync(context.Pod, container, id, cancellationToken);
        events.Event(context.Pod.Part(container.Name), "Normal", "Started", $"Started container {container.Name}");
        return id;
    }

    private async Task<Cri.ContainerConfig> ConfigureAsync(
        StartContext context, Container container, int restartCount, PresentImage image, SubPathMounts subPaths,
        CancellationToken cancellationToken)
    {
        try
        {
            if (await imageCheck.ProblemAsync(context.Pod.Uid, image.Reference, cancellationToken) is { } problem)
                throw new ContainerConfigException(problem);
            // The previous instance may have filled the pod's disk.
            FolderRemoval.Remove(paths.Layer(context.Pod.Uid, container.Name));
            var environment = await EnvironmentAsync(context, container, cancellationToken);
            var values = environment.ToDictionary(p => p.Key, p => p.Value, StringComparer.Ordinal);
            var mounts = ContainerMounts.Build(container, context.Volumes.ByName, values, subPaths).ToList();
            mounts.AddRange(new SystemFiles(paths, node).Write(context, container));
            var message = TerminationFile(context, container, restartCount, mounts);
            Directory.CreateDirectory(Path.Combine(context.Sandbox.LogDirectory, container.Name));
            return Admit(new ContainerInputs
            {
                Pod = context.Pod,
                Container = container,
                ImageRef = image.Reference,
                ImageName = image.Name,
                ImageDigest = image.Digest,
                ImageUser = image.User,
                RestartCount = restartCount,
                Environment = environment,
                Mounts = mounts,
                Devices = ContainerMounts.Devices(container, context.Volumes.ByName),
                TerminationMessageFile = message,
                NodeMemoryBytes = node.MemoryBytes,
                HasCgroupV2 = node.HasCgroupV2,
                SeccompProfiles = paths.SeccompProfiles,
                TargetId = context.TargetOf(container),
                Users = context.Sandbox.Linux.SecurityContext.NamespaceOptions.UsernsOptions,
            });
        }
        catch (Exception e) when (e is ContainerConfigException or ObjectUnavailableException or IOException)
        {
            events.Event(context.Pod.Part(container.Name), "Warning", "Failed", $"Error: {e.Message}");
            throw new StartException("CreateContainerConfigError", e.Message);
        }
    }

    private Cri.ContainerConfig Admit(ContainerInputs inputs)
    {
        var config = ContainerConfigs.Build(inputs);
        budget.Reserve(inputs.Pod, config);
        checkpoint.Save(inputs.Pod.Uid, inputs.Container.Name, inputs.Environment);
        return config;
    }

    private async Task<IReadOnlyList<KeyValuePair<string, string>>> EnvironmentAsync(StartContext context, Container container,
        CancellationToken cancellationToken)
    {
        var pod = context.Pod;
        try
        {
            var links = ServiceEnvironment.Build(ServicesFor(pod), pod.Namespace, pod.Spec?.EnableServiceLinks != false,
                EnvironmentBuilder.SizeLimit(pod, container));
            var facts = node.Facts(pod, context.PodAddresses) with { EmptyDirOf = context.EmptyDirOf };
            return await environments.BuildAsync(pod, container, facts, links, cancellationToken);
        }
        catch (ObjectUnavailableException)
        {
            if (checkpoint.Load(pod.Uid, container.Name) is not { } known) throw;
            return known;
        }
    }

    // A pod that came from the API server can wait for it; a static one may be what brings it up.
    private IReadOnlyCollection<Service> ServicesFor(Pod pod)
    {
        try
        {
            return services.List();
        }
        catch (ObjectUnavailableException) when (StaticManifest.IsStatic(pod))
        {
            return [];
        }
    }

    private string TerminationFile(StartContext context, Container container, int restartCount, List<Cri.Mount> mounts)
    {
        var path = container.TerminationMessagePath ?? ContainerConfigs.DefaultTerminationMessagePath;
        if (path.Length == 0) return "";
        var folder = Directory.CreateDirectory(paths.Container(context.Pod.Uid, container.Name));
        // The files of removed instances and failed attempts would use up the pod's disk.
        var kept = context.Runtime.Containers.Where(c => c.Name == container.Name).Select(c => $"{c.RestartCount}");
        foreach (var old in folder.GetFiles("*-*").Where(f => !kept.Contains(f.Name.Split('-')[0]))) old.Delete();
        var file = Path.Combine(folder.FullName, $"{restartCount}-{Random.Shared.Next():x8}");
        File.WriteAllBytes(file, []);
        File.SetUnixFileMode(file, (UnixFileMode)0b110_110_110);
        mounts.Add(new Cri.Mount { ContainerPath = path, HostPath = file });
        return file;
    }

    private async Task<string> CreateAsync(StartContext context, Container container, Cri.ContainerConfig config,
        CancellationToken cancellationToken)
    {
        try
        {
            var id = await runtime.CreateContainerAsync(context.SandboxId, config, context.Sandbox, cancellationToken);
            await disks.MoveLayerAsync(context.Pod, container.Name, id, cancellationToken);
            return id;
        }
        catch (Exception e) when (e is RuntimeException or IOException or VolumeException)
        {
            var problem = (e as RuntimeException)?.Detail ?? e.Message;
            events.Event(context.Pod.Part(container.Name), "Warning", "Failed", $"Error: {problem}");
            throw new StartException("CreateContainerError", problem);
        }
    }

    private async Task StartAsync(Pod pod, Container container, string id, CancellationToken cancellationToken)
    {
        try
        {
            await queue.ContainerAsync(pod, () => runtime.StartContainerAsync(id, cancellationToken), cancellationToken);
        }
        catch (RuntimeException e)
        {
            probes.SetStarting(id, false);
            events.Event(pod.Part(container.Name), "Warning", "Failed", $"Error: {e.Detail}");
            throw new StartException("RunContainerError", e.Detail);
        }
    }

    private async Task RunPostStartAsync(StartContext context, Container container, string id, LifecycleHandler hook,
        CancellationToken cancellationToken)
    {
        var (pod, address) = (context.Pod, context.PodAddresses.FirstOrDefault() ?? "");
        var problem = await hooks.RunAsync(pod, container, id, hook, address, HookTimeout, cancellationToken);
        if (problem is null)
        {
            probes.SetStarting(id, false);
            return;
        }

        events.Event(pod.Part(container.Name), "Warning", "FailedPostStartHook", "PostStartHook failed");
        try
        {
            // The preStop hook needs the address, which the status may not have yet.
            await killer.KillAsync(pod with { Status = new() { PodIP = address } }, container, id, "FailedPostStartHook",
                Math.Min(pod.SpecGracePeriodSeconds, LongestGraceSeconds), cancellationToken);
        }
        finally
        {
            probes.SetStarting(id, false);
        }

        throw new StartException("PostStartHookError", $"PostStartHook failed: {problem}");
    }
}
