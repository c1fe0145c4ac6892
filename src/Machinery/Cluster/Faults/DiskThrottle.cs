using System.Globalization;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Faults;

/// <summary>Slows down what a process writes to a disk, by a limit of its cgroup. Works with both versions of cgroups.</summary>
internal static class DiskThrottle
{
    /// <summary>Each sync of a log needs about three writes, so it takes 200 ms. Operators are alerted above 100 ms.</summary>
    public const int WritesPerSecond = 15;

    private const string Root = "/sys/fs/cgroup";
    private const string OldRoot = Root + "/blkio";

    private static bool IsOld => Directory.Exists(OldRoot);

    private static string Hierarchy => IsOld ? OldRoot : Root;

    private static string LimitFile => IsOld ? "blkio.throttle.write_iops_device" : "io.max";

    /// <exception cref="ClusterException">The machine cannot do this.</exception>
    public static async Task SlowAsync(ClusterProcess process, string folder, CancellationToken cancellationToken)
    {
        var limit = Limit(folder, WritesPerSecond);
        if (process.Container is { } container)
        {
            await LimitContainerAsync(container.RequirePid(), limit, cancellationToken).ConfigureAwait(false);
            return;
        }

        // With one hierarchy for all controllers, the process would leave its container.
        if (process.Spec.StaticPod is not null && !IsOld)
            throw new ClusterException("the disk of a static pod can be slowed with cgroup v1 only");
        var group = GroupOf(process.Name);
        if (!IsOld) EnableIo(group);
        Directory.CreateDirectory(group);
        var file = Path.Combine(group, LimitFile);
        if (!File.Exists(file)) throw new ClusterException($"the kernel of this machine cannot limit writes: {file} does not exist");
        await File.WriteAllTextAsync(file, limit, cancellationToken).ConfigureAwait(false);
        if (process.Find() is { } running) Join(process.Name, running.Pid);
    }

    /// <summary>A process that is started again stays slow.</summary>
    public static void Join(string name, int pid)
    {
        if (Directory.Exists(GroupOf(name))) Move(pid.ToString(CultureInfo.InvariantCulture), GroupOf(name));
    }

    public static async Task RemoveAsync(ClusterProcess process, string folder, CancellationToken cancellationToken)
    {
        if (process.Container?.Pid is { } container)
            await LimitContainerAsync(container, Limit(folder, null), cancellationToken).ConfigureAwait(false);
        var group = GroupOf(process.Name);
        if (!Directory.Exists(group)) return;
        foreach (var pid in File.ReadAllLines(Path.Combine(group, "cgroup.procs"))) Move(pid, Hierarchy);
        Directory.Delete(group);
    }

    private static string GroupOf(string name) => $"{Hierarchy}/mk/slow/{name}";

    /// <param name="writes">Per second; null for no limit.</param>
    private static string Limit(string folder, int? writes) =>
        IsOld ? $"{DiskOf(folder)} {writes ?? 0}" : $"{DiskOf(folder)} wiops={(object?)writes ?? "max"}";

    /// <summary>A container sees its own cgroup as the root. That is made writable in a copy of the container's mounts.</summary>
    private static async Task LimitContainerAsync(int container, string limit, CancellationToken cancellationToken) =>
        (await Tool.RunInAsync([$"--target={container}", "--mount", "--pid"],
            ["unshare", "--mount", "sh", "-c", $"mount -o remount,bind,rw {Hierarchy} && echo {limit} >{Hierarchy}/{LimitFile}"], null,
            cancellationToken).ConfigureAwait(false)).Require();

    /// <summary>Limits apply to whole disks, not to partitions.</summary>
    private static string DiskOf(string folder)
    {
        var device = DiskDevice.Of(folder)
            ?? throw new ClusterException($"{folder} is not on a disk that can be slowed down");
        var partition = new DirectoryInfo($"/sys/dev/block/{device}").ResolveLinkTarget(returnFinalTarget: true)?.FullName;
        return partition is not null && File.Exists(Path.Combine(partition, "partition"))
            ? File.ReadAllText(Path.Combine(partition, "..", "dev")).Trim()
            : device;
    }

    private static void EnableIo(string group)
    {
        foreach (var parent in (ReadOnlySpan<string>)[Root, Root + "/mk", Root + "/mk/slow"])
        {
            Directory.CreateDirectory(parent);
            File.WriteAllText(Path.Combine(parent, "cgroup.subtree_control"), "+io");
        }

        Directory.CreateDirectory(group);
    }

    private static void Move(string pid, string group)
    {
        try
        {
            File.WriteAllText(Path.Combine(group, "cgroup.procs"), pid);
        }
        catch (IOException)
        {
            // The process has ended.
        }
    }
}
