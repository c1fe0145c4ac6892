namespace MiniKube.Machinery.Cluster.Processes.Disks;

/// <summary>Slows down what a process writes to a disk, by a limit of its cgroup. Works with both versions of cgroups.</summary>
internal static class DiskThrottle
{
    /// <summary>A sync of a log must take more than 100 ms, above which operators are alerted. With cgroup v1 it counts as about three
    /// writes, and with v2 as little as one.</summary>
    private static int WritesPerSecond => WriteLimits.IsOld ? 15 : 8;

    private static readonly WriteLimits Limits = new();

    /// <returns>The disks to limit.</returns>
    /// <exception cref="ClusterException">The machine cannot do this.</exception>
    public static IReadOnlyList<string> RequirePossible(ClusterProcess process, string folder)
    {
        var disks = new BlockDevices().Of(folder);
        return UnitOf(process) is not null || Limits.IsSupported(process.Container is not null) ? disks
            : throw new ClusterException($"the kernel of this machine cannot limit writes: its cgroups have no {WriteLimits.LimitFile}");
    }

    /// <exception cref="ClusterException">The machine cannot do this.</exception>
    public static async Task SlowAsync(ClusterProcess process, string folder, CancellationToken cancellationToken)
    {
        var disks = RequirePossible(process, folder);
        if (process.Container is { } container)
        {
            await LimitContainerAsync(container.RequirePid(), disks, WritesPerSecond, cancellationToken).ConfigureAwait(false);
            return;
        }

        if (UnitOf(process) is { } unit)
        {
            await LimitUnitAsync(unit, disks.Select(disk => $"/dev/block/{disk} {WritesPerSecond}"), cancellationToken)
                .ConfigureAwait(false);
            return;
        }

        try
        {
            Limits.Set(process.Name, disks, WritesPerSecond);
            if (process.Find() is { } running) Join(process.Name, running.Pid);
        }
        catch (IOException e)
        {
            Limits.Remove(process.Name);
            throw new ClusterException($"cannot limit the writes of {process.Name}: {e.Message}");
        }
    }

    /// <summary>A process that is started again stays slow.</summary>
    public static void Join(string name, int pid) => Limits.Join(name, pid);

    public static async Task RemoveAsync(ClusterProcess process, string folder, CancellationToken cancellationToken)
    {
        if (process.Container?.Pid is { } container)
            await LimitContainerAsync(container, new BlockDevices().Of(folder), null, cancellationToken).ConfigureAwait(false);
        if (UnitOf(process) is { } unit) await LimitUnitAsync(unit, [""], cancellationToken).ConfigureAwait(false);
        Limits.Remove(process.Name);
    }

    /// <summary>With cgroup v2, systemd owns the limits of a unit, and keeps them when it restarts the process.</summary>
    private static string? UnitOf(ClusterProcess process) => WriteLimits.IsOld ? null : process.Spec.Unit;

    /// <param name="limits">An empty one removes all.</param>
    private static async Task LimitUnitAsync(string unit, IEnumerable<string> limits, CancellationToken cancellationToken) =>
        (await Tool.RunAsync("systemctl", ["set-property", "--runtime", unit, .. limits.Select(limit => "IOWriteIOPSMax=" + limit)],
            cancellationToken: cancellationToken).ConfigureAwait(false)).Require();

    /// <summary>A container sees its own cgroup as the root. That is made writable in a copy of the container's mounts.</summary>
    private static async Task LimitContainerAsync(int container, IEnumerable<string> disks, int? writes,
        CancellationToken cancellationToken)
    {
        var script = disks.Select(disk => $"echo {WriteLimits.Line(disk, writes)} >{WriteLimits.Hierarchy}/{WriteLimits.LimitFile}")
            .Prepend($"mount -o remount,bind,rw {WriteLimits.Hierarchy}");
        (await Tool.RunInAsync([$"--target={container}", "--mount", "--pid"],
            ["unshare", "--mount", "sh", "-c", string.Join(" && ", script)], null, cancellationToken).ConfigureAwait(false)).Require();
    }
}
