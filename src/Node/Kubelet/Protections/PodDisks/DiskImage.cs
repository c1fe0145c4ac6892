using System.Globalization;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Protections.PodDisks;

/// <summary>An ext4 file system in the sparse file <c>disk.img</c> of a folder. Mounting is idempotent, creates the image if necessary, and
/// fails like a <see cref="NodeScript"/>. The kernel frees the loop device with the last mount.</summary>
internal sealed record DiskImage(string Folder, long Bytes, string Namespace)
{
    /// <summary>Mounts the image and creates the subfolder <c>data</c>. An existing image is never reformatted.</summary>
    public Task MountPersistentAsync(string target) => RunAsync("persistent", target);

    /// <summary>Mounts an image with one inode per block. The space of deleted files is returned to the node.</summary>
    public Task MountEphemeralAsync(string target) => RunAsync("ephemeral", target);

    public static bool Exists(string folder) => File.Exists(FileIn(folder));

    /// <summary>Repairs an ephemeral image after a reboot, because it has no journal. Deletes it if it cannot be repaired.</summary>
    /// <returns>False if it was deleted.</returns>
    public async Task<bool> TryRepairAsync(string target)
    {
        await RunAsync("check", target);
        return Exists(Folder);
    }

    /// <summary>Unmounts and deletes an image, if there is one. Frees its space even if it is still open or mounted elsewhere.</summary>
    public static async Task DiscardAsync(string folder, string target)
    {
        if (!Exists(folder)) return;
        if (Directory.Exists(target)) Posix.ShutDownFileSystem(target);
        VolumeFolders.Unmount(target);
        await NodeScript.RunAsync("discard-image.sh", FileIn(folder));
        File.Delete(FileIn(folder));
    }

    private static string FileIn(string folder) => Path.Combine(folder, "disk.img");

    private Task RunAsync(string action, string target)
    {
        Directory.CreateDirectory(target);
        return NodeScript.RunAsync("disk-image.sh", Folder, Bytes.ToString(CultureInfo.InvariantCulture), target, Namespace, action);
    }
}
