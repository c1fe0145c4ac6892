using MiniKube.Node.Kubelet.Devices;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Gives the Services that environments mention.</summary>
public interface IServiceSource
{
    /// <exception cref="ObjectUnavailableException">They were not read yet.</exception>
    IReadOnlyCollection<Service> List();
}

/// <summary>Collects a container's environment and mounts, and writes the files that it needs, like Kubernetes'
/// <c>generateContainerConfig</c>.</summary>
public sealed class ContainerConfigGenerator(
    EnvironmentBuilder environments, IServiceSource services, KubeletPaths paths, NodeEnvironment node, IReadOnlyList<IPodGuard> guards)
{
    private readonly EnvironmentCheckpoint _checkpoint = new(paths);

    /// <summary>Null leaves the <c>VOLUME</c>s of images to the runtime.</summary>
    internal ImageVolumes? ImageVolumes { get; init; }

    internal bool HasSeLinux { get; init; } = SeLinux.IsEnabled;

    /// <exception cref="ContainerConfigException">The container cannot be created as it is specified.</exception>
    /// <exception cref="ObjectUnavailableException">A referenced object cannot be read now.</exception>
    /// <exception cref="DeviceException">The container cannot be given its devices.</exception>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public async Task<Cri.ContainerConfig> GenerateAsync(StartContext context, Container container, int restartCount, PresentImage image,
        SubPathMounts subPaths, CancellationToken cancellationToken)
    {
        var pod = context.Pod;
        foreach (var guard in guards) await guard.PreConfigureContainerAsync(pod, container.Name, image.Reference, cancellationToken);
        var environment = await EnvironmentAsync(context, container, cancellationToken);
        var values = environment.ToDictionary(p => p.Key, p => p.Value, StringComparer.Ordinal);
        var edits = await context.Devices.EditsAsync(pod, container, cancellationToken);
        await ContainerMounts.CheckServersAsync(container, context.Volumes.ByName, cancellationToken);
        var mounts = ContainerMounts.Build(container, context.Volumes.ByName, values, subPaths).ToList();
        mounts.AddRange(new SystemFiles(paths, node).Write(context, container));
        var message = TerminationFile(context, container, restartCount, mounts);
        mounts = [.. edits.Mounts.Where(added => !mounts.Exists(own => own.ContainerPath == added.ContainerPath)), .. mounts];
        if (ImageVolumes is not null)
            mounts.AddRange(await ImageVolumes.CreateAsync(context, container, image.Reference, mounts, cancellationToken));
        foreach (var mount in mounts) mount.SelinuxRelabel &= HasSeLinux;
        Directory.CreateDirectory(Path.Combine(context.Sandbox.LogDirectory, container.Name));
        var config = ContainerConfigs.Build(new ContainerInputs
        {
            Pod = pod,
            Container = container,
            ImageRef = image.Reference,
            ImageName = image.Name,
            ImageDigest = image.Digest,
            ImageUser = image.User,
            RestartCount = restartCount,
            Environment = [.. edits.Environment.Where(variable => !values.ContainsKey(variable.Key)), .. environment],
            Mounts = mounts,
            Devices = [.. edits.Devices, .. ContainerMounts.Devices(container, context.Volumes.ByName)],
            TerminationMessageFile = message,
            NodeMemoryBytes = node.MemoryBytes,
            HasCgroupV2 = node.HasCgroupV2,
            CanLimitSwap = node.CanLimitSwap,
            Memory = node.Memory,
            CpuPeriod = node.CpuPeriod,
            SeccompProfiles = paths.SeccompProfiles,
            SeccompDefault = node.Sandbox.SeccompDefault,
            TargetId = context.TargetOf(container),
            Users = context.Sandbox.Linux.SecurityContext.NamespaceOptions.UsernsOptions,
        });
        var groups = config.Linux.SecurityContext.SupplementalGroups;
        groups.AddRange([.. context.Volumes.Groups.Except(groups)]);
        config.CDIDevices.AddRange(edits.CdiDevices.Select(name => new Cri.CDIDevice { Name = name }));
        foreach (var (key, value) in edits.Annotations) config.Annotations.TryAdd(key, value);
        foreach (var guard in guards) guard.PreCreateContainer(pod, config);
        _checkpoint.Save(pod.Uid, container.Name, environment);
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
            if (_checkpoint.Load(pod.Uid, container.Name) is not { } known) throw;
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
        mounts.Add(new Cri.Mount { ContainerPath = path, HostPath = file, SelinuxRelabel = true });
        return file;
    }
}
