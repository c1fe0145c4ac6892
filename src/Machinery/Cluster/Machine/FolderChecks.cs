using System.Text;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Whether the state folder can hold nodes.</summary>
internal static class FolderChecks
{
    private const string Elsewhere = "choose another state folder with --state DIR, or with MK_STATE";

    /// <summary>The limit of containerd for the path of a Unix socket. It adds <c>.ttrpc</c> to ours.</summary>
    private const int MaxSocketPath = 104 - 6;

    /// <summary>With less, kubelets evict all pods.</summary>
    private const long MinFreeBytes = 1L << 30;

    /// <summary>The file systems on which overlayfs cannot keep the files of containers.</summary>
    private static readonly string[] Unsuitable =
        ["overlay", "nfs", "nfs4", "cifs", "smb3", "9p", "vboxsf", "drvfs", "vfat", "exfat", "ntfs", "ntfs3", "fuseblk", "ecryptfs"];

    public static async Task<IEnumerable<MachineProblem>> FindAsync(ClusterPlan plan, ClusterPaths paths,
        CancellationToken cancellationToken)
    {
        var existing = paths.Root;
        while (!Path.Exists(existing)) existing = Path.GetDirectoryName(existing)!;
        if (!Directory.Exists(existing) && StateFiles.IsLink(existing))
            return [new(true, $"the link {existing} leads to no folder", "The cluster needs a state folder.", "mount the disk that it is on")];
        if (!Directory.Exists(existing)) return [new(true, $"{existing} is not a folder", "The cluster needs a state folder.", Elsewhere)];
        var mounts = await Tool.RunAsync("findmnt", ["--noheadings", "--raw", "--output", "FSTYPE,OPTIONS", "--target", existing],
            cancellationToken: cancellationToken).ConfigureAwait(false);
        return Of(plan, paths, mounts.Output.Trim().Split('\n')[^1], new DriveInfo(existing).AvailableFreeSpace);
    }

    /// <param name="mount">The type of the file system, a space, and its options.</param>
    internal static IEnumerable<MachineProblem> Of(ClusterPlan plan, ClusterPaths paths, string mount, long freeBytes)
    {
        var (folder, words) = (paths.Root, mount.Split(' ', ','));
        if (Unsuitable.Contains(words[0]))
            yield return new(true, $"{folder} is on a file system of type {words[0]}", "Containers cannot keep their files there.",
                Elsewhere);
        foreach (var option in words.Intersect(["noexec", "ro"]))
            yield return new(true, $"{folder} is mounted with the option {option}", "Nodes keep and run their programs there.", Elsewhere);
        if (plan.NodeNumbers.Max(n => Encoding.UTF8.GetByteCount(paths.ContainerdSocket(n))) - MaxSocketPath is > 0 and var excess)
            yield return new(true, $"the path {folder} is {excess} bytes too long", "The sockets of the nodes are in it.", Elsewhere);
        if (freeBytes < MinFreeBytes)
            yield return new(false, $"the disk of {folder} has only {freeBytes >> 20} MiB free", "Below 1 GiB, nodes evict their pods.",
                "free some space, or " + Elsewhere);
    }
}
