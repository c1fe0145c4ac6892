using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Turns a container's volumeMounts and volumeDevices into the runtime's.</summary>
public static class ContainerMounts
{
    /// <param name="subPaths">Holds what subPaths lead to until the container has started.</param>
    /// <exception cref="ContainerConfigException">A mount names a volume that the pod does not have, or a bad subPath.</exception>
    public static IReadOnlyList<Cri.Mount> Build(
        Container container, IReadOnlyDictionary<string, MountedVolume> volumes, IReadOnlyDictionary<string, string> environment,
        SubPathMounts subPaths)
    {
        List<Cri.Mount> mounts = [], nested = [];
        foreach (var mount in container.VolumeMounts ?? [])
        {
            var volume = Find(container, volumes, mount.Name);
            if (mount.RecursiveReadOnly == "Enabled")
                throw new ContainerConfigException(
                    $"volume \"{mount.Name}\" requested recursive read-only mode, but it is not supported by the runtime");
            mounts.Add(new Cri.Mount
            {
                ContainerPath = mount.MountPath.StartsWith('/') ? mount.MountPath : "/" + mount.MountPath,
                HostPath = HostPath(volume, mount, environment, subPaths),
                Readonly = mount.ReadOnly == true || volume.ReadOnly,
                SelinuxRelabel = volume.NeedsRelabel,
                Propagation = mount.MountPropagation switch
                {
                    "HostToContainer" => Cri.MountPropagation.PropagationHostToContainer,
                    "Bidirectional" => Cri.MountPropagation.PropagationBidirectional,
                    _ => Cri.MountPropagation.PropagationPrivate,
                },
            });
            nested.AddRange(Nested(mounts[^1], volume));
        }
        return [.. mounts, .. nested.ExceptBy(mounts.Select(m => m.ContainerPath.TrimEnd('/')), m => m.ContainerPath)];
    }

    /// <summary>There are none in a subPath, nor in a bidirectional mount, which would pass them on to the node.</summary>
    private static IEnumerable<Cri.Mount> Nested(Cri.Mount outer, MountedVolume volume) =>
        from folder in volume.Subfolders
        where outer.HostPath == volume.HostPath && outer.Propagation != Cri.MountPropagation.PropagationBidirectional
        select new Cri.Mount(outer) { ContainerPath = Path.Join(outer.ContainerPath, folder.Name), HostPath = folder.HostPath };

    /// <summary>Keeps the kubelet and the runtime from opening a volume whose server is down, which would block them.</summary>
    /// <exception cref="ContainerConfigException">A server does not respond.</exception>
    public static async Task CheckServersAsync(Container container, IReadOnlyDictionary<string, MountedVolume> volumes,
        CancellationToken cancellationToken)
    {
        foreach (var name in (container.VolumeMounts ?? []).Select(m => m.Name).Distinct())
        {
            if (Find(container, volumes, name).CheckServer is { } responds && !await responds(cancellationToken))
                throw new ContainerConfigException($"the server of volume \"{name}\" is not responding");
        }
    }

    /// <exception cref="ContainerConfigException">The pod does not have the volume.</exception>
    public static IReadOnlyList<Cri.Device> Devices(Container container, IReadOnlyDictionary<string, MountedVolume> volumes) =>
        [.. (container.VolumeDevices ?? []).Select(device => (device, volume: Find(container, volumes, device.Name))).Select(
            d => new Cri.Device
            {
                ContainerPath = d.device.DevicePath,
                HostPath = d.volume.HostPath,
                Permissions = d.volume.ReadOnly ? "r" : "mrw",
            })];

    private static MountedVolume Find(Container container, IReadOnlyDictionary<string, MountedVolume> volumes, string name) =>
        volumes.TryGetValue(name, out var volume)
            ? volume
            : throw new ContainerConfigException($"cannot find volume \"{name}\" to mount into container \"{container.Name}\"");

    private static string HostPath(MountedVolume volume, VolumeMount mount, IReadOnlyDictionary<string, string> environment,
        SubPathMounts subPaths)
    {
        var subPath = VariableExpansion.SubPath(mount, environment);
        return subPath.Length == 0 ? volume.HostPath : subPaths.Mount(mount, volume, subPath);
    }
}
