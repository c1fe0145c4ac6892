using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Volumes.Types.Image;

/// <summary>The file system of an image, which containers can only read.</summary>
public sealed class ImageType(ImagePuller images, IImageContents contents, KubeletPaths paths) : IVolumeType
{
    public string Name => "kubernetes.io/image";

    public bool Handles(ResolvedVolume volume) => volume.Volume.Image is not null;

    public async Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var (source, folder) = (context.Source.Volume.Image!, paths.Volume(context.Pod.Uid, Name, context.Source.Name));
        if (Posix.IsMountPoint(folder)) return new MountedVolume(folder, ReadOnly: true);
        try
        {
            // Images are pulled for containers.
            var user = new Container { Name = context.Source.Name, Image = source.Reference, ImagePullPolicy = source.PullPolicy };
            var image = await images.EnsureAsync(context.Pod, user, new Cri.PodSandboxConfig(), cancellationToken);
            Directory.CreateDirectory(folder);
            await contents.MountAsync(Key(context.Pod.Uid, context.Source.Name), image.Reference, folder, cancellationToken);
            return new MountedVolume(folder, ReadOnly: true);
        }
        catch (StartException e)
        {
            throw new VolumeException($"{e.Reason}: {e.Message}", e);
        }
    }

    public async Task UnpublishAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        VolumeFolders.Remove(paths.Volume(record.PodUid, Name, record.Name));
        await contents.ReleaseAsync(Key(record.PodUid, record.Name), cancellationToken);
    }

    private static string Key(string podUid, string volume) => $"volume-{podUid}-{volume}";
}
