namespace MiniKube.Node.Kubelet.Volumes.Types.Image;

/// <summary>The unpacked file systems of images on this node.</summary>
public interface IImageContents
{
    /// <summary>Mounts the content of an image. Idempotent.</summary>
    /// <param name="key">Identifies the mount to <see cref="ReleaseAsync"/>.</param>
    /// <param name="image">An image that is on the node.</param>
    /// <exception cref="VolumeException">The runtime cannot give it. If it never can, the inner exception is a
    /// <see cref="NotSupportedException"/>.</exception>
    Task MountAsync(string key, string image, string folder, CancellationToken cancellationToken);

    /// <summary>Lets the runtime remove the image again, after its content has been unmounted. Idempotent.</summary>
    /// <exception cref="VolumeException">The runtime refused.</exception>
    Task ReleaseAsync(string key, CancellationToken cancellationToken);
}
