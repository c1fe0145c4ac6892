using MiniKube.Machinery.Cluster.Processes.Disks;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Status;

/// <summary>Finds the block device that a folder is on.</summary>
public static class DiskDevice
{
    /// <returns>Its number, such as <c>8:1</c>; null if the folder is not on a block device, as with tmpfs.</returns>
    public static string? Of(string folder) => BlockDevices.Find(folder, MountTable.Read());
}
