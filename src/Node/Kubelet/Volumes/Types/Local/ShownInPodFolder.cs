using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Volumes.Types.Local;

/// <summary>Adds the path that a local volume has in Kubernetes: a bind mount in the pod's <c>volumes</c>, or a link in its
/// <c>volumeDevices</c>.</summary>
internal sealed class ShownInPodFolder(IVolumeType inner, KubeletPaths paths) : IVolumeType
{
    public string Name => inner.Name;

    public bool SupportsMountOptions => inner.SupportsMountOptions;

    public bool Handles(ResolvedVolume volume) => inner.Handles(volume);

    public string? DeviceOf(ResolvedVolume volume) => inner.DeviceOf(volume);

    public Task StageAsync(VolumeContext context, CancellationToken cancellationToken) => inner.StageAsync(context, cancellationToken);

    public async Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var mounted = await inner.PublishAsync(context, cancellationToken);
        var (uid, name) = (context.Pod.Uid, context.Source.SpecName);
        if (context.Source.IsBlock)
            StandardVolumePaths.Link(paths.VolumeDevice(uid, LocalType.TypeName, name), Path.GetFullPath(mounted.HostPath));
        else StandardVolumePaths.Bind(mounted.HostPath, paths.Volume(uid, LocalType.TypeName, name));
        return mounted;
    }

    public Task UnpublishAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        StandardVolumePaths.Unbind(paths.Volume(record.PodUid, LocalType.TypeName, record.Source.SpecName));
        return inner.UnpublishAsync(record, cancellationToken);
    }

    public Task UnstageAsync(VolumeRecord record, CancellationToken cancellationToken) => inner.UnstageAsync(record, cancellationToken);
}
