using System.Globalization;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Observation.Checkups;

/// <summary>Tries the disks of a state folder with a write. Other programs do that, because a thread that waits for a disk cannot be ended,
/// and would keep this process from exiting.</summary>
internal static class DiskProbe
{
    /// <summary>With less than this part free, the store's member and the kubelet already act as if the disk were full.</summary>
    private const double FullBelow = 0.02;

    /// <summary>Below the first part, the doctor warns. Below the second, the kubelet evicts pods by default.</summary>
    private const double NearlyFullBelow = 0.3, EvictingBelow = 0.15;

    private const string SearchSeconds = "4";

    private static readonly TimeSpan WriteLimit = TimeSpan.FromSeconds(8);

    /// <param name="isBrief">Whether to search for what fills a disk only if that does harm. The search reads much.</param>
    public static async Task<IReadOnlyList<DiskReport>> ReadAsync(ClusterPaths paths, bool isBrief, CancellationToken cancellationToken)
    {
        if (!Environment.IsPrivilegedProcess) return [];

        string[] folders = [paths.Root, paths.Store(1), paths.Volumes, paths.Node(1), "/run"];
        var mounts = DriveInfo.GetDrives().Select(drive => drive.Name).ToList();
        var disks = folders.Where(Directory.Exists).Select(StateFiles.Resolve).GroupBy(folder => MountOf(folder, mounts));
        var searchBelow = isBrief ? EvictingBelow : NearlyFullBelow;
        return await Task.WhenAll(disks.Select(disk => ReadAsync(disk.Key, disk.First(), searchBelow, cancellationToken)))
            .ConfigureAwait(false);
    }

    /// <summary>Follows the largest entries down to the one whose space is not mostly that of a single entry inside it.</summary>
    /// <param name="usage">The output of <c>du --all --null --threshold</c>, in which a folder follows its contents.</param>
    internal static (string Path, long Bytes)? Largest(string usage)
    {
        List<(string Path, long Bytes)> entries =
        [
            .. from line in usage.Split('\0').SkipLast(1)
               let parts = line.Split('\t', 2)
               select (parts[1], long.Parse(parts[0], CultureInfo.InvariantCulture)),
        ];
        var paths = entries.Select(entry => entry.Path).ToHashSet();
        var inside = entries.ToLookup(entry => Path.GetDirectoryName(entry.Path) is { } folder && paths.Contains(folder) ? folder : "");
        if (!inside[""].Any()) return null;

        // Where the search has begun is no answer, so the first step is always taken.
        var top = inside[""].MaxBy(entry => entry.Bytes);
        var largest = top;
        while (inside[largest.Path].Any())
        {
            var next = inside[largest.Path].MaxBy(entry => entry.Bytes);
            if (largest != top && next.Bytes < largest.Bytes / 2) break;
            largest = next;
        }

        return largest;
    }

    internal static DiskState StateOf(ToolResult write)
    {
        if (write.ExitCode == 0) return DiskState.Writable;
        if (Says("No space left") || Says("quota exceeded")) return DiskState.Full;
        return Says("Read-only file system") ? DiskState.ReadOnly : DiskState.Failing;

        bool Says(string words) => write.Error.Contains(words, StringComparison.Ordinal);
    }

    private static string MountOf(string folder, List<string> mounts) =>
        mounts.Where(mount => IsInside(folder, mount)).MaxBy(mount => mount.Length) ?? "/";

    private static bool IsInside(string path, string folder) => $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    private static async Task<DiskReport> ReadAsync(string mount, string folder, double searchBelow, CancellationToken cancellationToken)
    {
        var state = await WriteAsync(folder, cancellationToken).ConfigureAwait(false);
        if (state is not (DiskState.Writable or DiskState.Full)) return new DiskReport(mount, state);

        var drive = new DriveInfo(folder);
        var freePart = (double)drive.AvailableFreeSpace / drive.TotalSize;
        var report = new DiskReport(mount, freePart < FullBelow ? DiskState.Full : state);
        if (freePart >= searchBelow) return report;

        // On a large disk, the search may be cut short. So it begins with the state folder, which has the volumes.
        var threshold = (drive.TotalSize / 20).ToString(CultureInfo.InvariantCulture);
        string[] search = [SearchSeconds, "du", "--all", "--null", "--one-file-system", "-B1", "--threshold", threshold, folder, mount];
        var usage = await Tool.RunAsync("timeout", search, cancellationToken: cancellationToken).ConfigureAwait(false);
        return Largest(usage.Output) is var (path, bytes) ? report with { Largest = path, LargestBytes = bytes } : report;
    }

    private static async Task<DiskState> WriteAsync(string folder, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(WriteLimit);
        try
        {
            string[] arguments = ["-c", ShellScripts.Read("probe-disk.sh"), "probe-disk", folder];
            return StateOf(await Tool.RunAsync("sh", arguments, cancellationToken: limit.Token).ConfigureAwait(false));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return DiskState.Hanging;
        }
        catch (ClusterException)
        {
            return DiskState.Failing; // Not even the shell can be read.
        }
    }
}
