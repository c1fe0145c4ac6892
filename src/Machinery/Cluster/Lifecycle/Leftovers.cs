using System.Globalization;
using System.Runtime.InteropServices;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Removes what a killed container runtime leaves behind. Shims and mounts are recognized by the path of the state folder, so
/// other programs are not affected.</summary>
internal static partial class Leftovers
{
    private const int DetachLazily = 2;

    /// <summary>Kills the shims and removes the mounts. Returns how many there were.</summary>
    public static Cleared Clear(ClusterPaths paths) => new(KillShims(Path.Combine(paths.Root, "nodes"), ProcessFinder.OwnNamespace),
        Unmount(paths));

    /// <summary>Removes the cgroups of all nodes on this machine, except those that still contain processes.</summary>
    /// <param name="mount">Contains the hierarchy of cgroup v2, or those of v1.</param>
    public static Task RemoveCgroupsAsync(string mount, CancellationToken cancellationToken)
    {
        var roots = (Directory.Exists(mount) ? Directory.GetDirectories(mount) : []).Append(mount).Select(folder => folder + "/mk");
        // Containers can nest cgroups beyond the maximum path length, with any names. Errors about busy and missing ones are ignored.
        return Tool.RunAsync("find", [.. roots, "-depth", "-type", "d", "-delete"], cancellationToken: cancellationToken);
    }

    /// <summary>Waits a few seconds at most until the cgroups of all nodes are empty. Killed containers take a moment to end.</summary>
    public static Task WaitForContainersAsync(CancellationToken cancellationToken) => Tool.RunAsync("sh",
        ["-c", ShellScripts.Inline("wait-for-containers.sh")],
        cancellationToken: cancellationToken);

    /// <param name="Shims">Shims that were still running after their containerd had ended.</param>
    public sealed record Cleared(int Shims, int Mounts)
    {
        public override string ToString() => (Shims, Mounts) switch
        {
            (0, 0) => "none",
            (_, 0) => $"{Shims} shims killed",
            (0, _) => $"{Mounts} mounts removed",
            _ => $"{Shims} shims killed, {Mounts} mounts removed",
        };
    }

    /// <summary>Kills the shims whose command line contains a path, and their containers. Returns how many there were.</summary>
    /// <param name="pidNamespace">Where they run. Other clusters on this machine may use the same paths in their containers.</param>
    public static int KillShims(string path, string? pidNamespace)
    {
        var killed = 0;
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var pid) || !IsShim(pid, path)) continue;
            if (ProcessFinder.NamespaceOf(folder) != pidNamespace) continue;
            foreach (var child in Children(pid)) Signal.Kill.Send(child);
            Signal.Kill.Send(pid);
            killed++;
        }

        return killed;
    }

    private static bool IsShim(int pid, string path)
    {
        try
        {
            var command = File.ReadAllText($"/proc/{pid}/cmdline");
            return command.Contains("containerd-shim", StringComparison.Ordinal)
                && command.Contains(path, StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static IEnumerable<int> Children(int parent) => Directory.EnumerateDirectories("/proc")
        .Select(f => int.TryParse(Path.GetFileName(f), CultureInfo.InvariantCulture, out var pid) ? ProcessStat.Read(pid) : null)
        .Where(s => s?.ParentPid == parent)
        .Select(s => s!.Pid)
        .ToList();

    /// <summary>Those below <c>nodes/NODE/FOLDER</c> and inside a volume. Mounts further up are disks that the user has attached.</summary>
    internal static IEnumerable<string> MountsOfPods(ClusterPaths paths, IEnumerable<string> mountPoints)
    {
        var folders = ((string[])[Path.Combine(paths.Root, "nodes"), paths.Volumes]).SelectMany(Inner).SelectMany(Inner)
            .Where(folder => !StateFiles.IsLink(folder)).Select(folder => StateFiles.Resolve(folder) + "/").ToList();
        return mountPoints.Where(point => folders.Exists(folder => point.StartsWith(folder, StringComparison.Ordinal)));

        static IEnumerable<string> Inner(string folder) => StateFiles.Names(folder).Select(name => Path.Combine(folder, name));
    }

    private static int Unmount(ClusterPaths paths)
    {
        var mounts = MountsOfPods(paths, MountTable.Read().Select(m => m.Point)).Reverse().ToList();
        foreach (var mount in mounts) _ = Umount(mount, DetachLazily);
        return mounts.Count + PodNetworkNamespaces.Remove(paths, file => Umount(file, DetachLazily) == 0);
    }

    [LibraryImport("libc", EntryPoint = "umount2", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Umount(string target, int flags);
}
