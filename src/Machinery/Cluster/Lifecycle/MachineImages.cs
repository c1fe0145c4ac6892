using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Gives a machine's runtime the images that no registry has: pause, busybox, the example and the add-ons. Archives and
/// images that are missing or damaged are made again. One program at a time does this.</summary>
public sealed class MachineImages(ClusterPaths paths, TimeProvider time)
{
    /// <summary>Has the id of the boot in which the images were last checked.</summary>
    private string CheckedFile => Path.Combine(paths.Run, "images.checked");

    private bool IsChecked => RegularFiles.ReadEnd(CheckedFile) == ProcessFinder.BootId;

    /// <summary>Does nothing if that has been done since the boot, perhaps by a newer version.</summary>
    public async Task CheckAfterBootAsync(CancellationToken cancellationToken)
    {
        if (IsChecked) return;
        using var _ = await LockAsync(cancellationToken).ConfigureAwait(false);
        if (!IsChecked) await ImportLockedAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <returns>False if all were present.</returns>
    internal async Task<bool> ImportAsync(CancellationToken cancellationToken)
    {
        using var _ = await LockAsync(cancellationToken).ConfigureAwait(false);
        return await ImportLockedAsync(cancellationToken).ConfigureAwait(false);
    }

    private Task<IDisposable> LockAsync(CancellationToken cancellationToken) =>
        FileLock.TakeAsync(Path.Combine(paths.Run, "images.lock"), time, cancellationToken);

    private async Task<bool> ImportLockedAsync(CancellationToken cancellationToken)
    {
        var local = LocalImages.EnsureAsync(paths.Images, cancellationToken);
        var addons = await ProgramImage.OfAddonsAsync(paths.Binaries, cancellationToken).ConfigureAwait(false);
        var external = ClusterSpec.Load(paths)?.ExternalRuntime;
        var crio = external is null ? null : await external.IdentifyAsync(cancellationToken).ConfigureAwait(false);
        var socket = external?.Socket ?? paths.ContainerdSocket(1);
        string[] archives = [addons.EnsureArchive(paths.Images), await local.ConfigureAwait(false)];
        var isNew = await (crio?.ImportAsync(archives, cancellationToken)
            ?? NodeImages.ImportAsync(socket, archives, time, cancellationToken)).ConfigureAwait(false);
        // The image of one form cannot run with the folder of the other, so the link and the tag change together.
        var link = new FileInfo(MachineAddons.RuntimeLink(paths));
        if (link.LinkTarget != addons.DotnetRoot)
        {
            link.Delete();
            link.CreateAsSymbolicLink(addons.DotnetRoot);
        }

        await (crio?.ImportAsync(archives[0], addons.Name, MachineAddons.Image, cancellationToken)
            ?? NodeImages.TagAsync(socket, addons.Name, MachineAddons.Image, cancellationToken)).ConfigureAwait(false);
        RegularFiles.Replace(CheckedFile, ProcessFinder.BootId ?? "");
        return isNew;
    }
}
