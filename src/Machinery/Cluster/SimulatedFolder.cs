using System.Globalization;
using System.Text.Json;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster;

/// <summary>The state folder of a simulated cluster.</summary>
public static class SimulatedFolder
{
    private static readonly TimeSpan LockInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>False also if this user cannot read the spec.</summary>
    public static bool HasCluster(ClusterPaths paths)
    {
        try
        {
            return ClusterSpec.Load(paths) is { Simulation: not null };
        }
        catch (Exception e) when (e is ClusterException or JsonException or IOException)
        {
            return false;
        }
    }

    /// <summary>Whether this is root in the cluster of an ordinary user, where it would leave files that the user cannot replace.</summary>
    public static bool IsOfAnotherUser(ClusterPaths paths)
    {
        if (!Environment.IsPrivilegedProcess) return false;
        using var spec = FolderCalls.OpenPath(paths.SpecFile);
        return FolderCalls.Describe(spec).Owner != 0;
    }

    /// <summary>Creates the folders, and waits until no other program starts or stops the cluster.</summary>
    /// <exception cref="ClusterException">The folder has no cluster but other files, which <c>mk down --wipe</c> would delete.</exception>
    public static async Task<IDisposable> LockAsync(ClusterPaths paths, TimeProvider time, CancellationToken cancellationToken)
    {
        RequireUsable(paths);
        while (true)
        {
            // In every round, because the program that holds the lock may delete the folder.
            paths.CreateFolders();
            if (FileLock.TryTake(Path.Combine(paths.Run, "changing")) is { } taken) return taken;
            await Task.Delay(LockInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Called by the host when the cluster can be used.</summary>
    public static void MarkReady(ClusterPaths paths) => RegularFiles.Replace(ReadyFile(paths), Text(Environment.ProcessId));

    /// <summary>Called by the host while it starts. <c>mk up</c> prints the text.</summary>
    public static void ReportProgress(ClusterPaths paths, string text) => RegularFiles.Replace(ProgressFile(paths), text);

    internal static string? ReadProgress(ClusterPaths paths) => RegularFiles.ReadEnd(ProgressFile(paths));

    internal static void ClearReady(ClusterPaths paths)
    {
        File.Delete(ReadyFile(paths));
        File.Delete(ProgressFile(paths));
    }

    internal static bool IsReady(ClusterPaths paths, int pid) => RegularFiles.ReadEnd(ReadyFile(paths)) == Text(pid);

    private static string ReadyFile(ClusterPaths paths) => Path.Combine(paths.Run, "host.ready");

    private static string ProgressFile(ClusterPaths paths) => Path.Combine(paths.Run, "host.progress");

    private static string Text(int pid) => pid.ToString(CultureInfo.InvariantCulture);

    /// <summary>A start that has not saved its spec yet leaves empty folders and the lock.</summary>
    private static void RequireUsable(ClusterPaths paths)
    {
        if (!Directory.Exists(paths.Root) || File.Exists(paths.SpecFile)) return;
        var all = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 };
        var other = new DirectoryInfo(paths.Root).EnumerateFiles("*", all)
            .FirstOrDefault(file => file.Name != "changing" && !file.Name.Contains("cluster.json", StringComparison.Ordinal));
        if (other is not null && !File.Exists(paths.SpecFile))
            throw new ClusterException($"{paths.Root} has no cluster, but other files, such as {other.FullName}; choose an empty folder");
    }
}
