using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>Restarts the processes of a machine one at a time, each when the one before is healthy again. Pods keep running: their
/// containers belong to no process of ours, and the rules of Services stay in the kernel.</summary>
/// <param name="before">The machine as its processes were started.</param>
/// <param name="after">The machine as it is to be.</param>
internal sealed class MachineUpgrade(Member before, Member after, Progress progress, TimeProvider time)
{
    /// <param name="isNewPackage">Whether all our programs may have changed. Otherwise only those with other flags are restarted.</param>
    /// <returns>How many were.</returns>
    public async Task<int> RunAsync(bool isNewPackage, CancellationToken cancellationToken)
    {
        await CheckAsync(isNewPackage, cancellationToken);
        foreach (var surplus in before.Cluster.Processes.ExceptBy(after.Cluster.Processes.Select(p => p.Name), p => p.Name))
            await surplus.StopAsync(cancellationToken);
        var starter = new MachineStarter(after.Cluster, progress, time);
        await starter.ConfigureAsync(cancellationToken);
        // These two are not our programs. They have been stopped if their configuration has changed.
        foreach (var process in after.Cluster.Processes.Where(p => IsForeign(p.Spec))) await process.StartAsync(cancellationToken);
        await starter.ImportImagesAsync(cancellationToken);
        // This includes a process that has just been stopped because its configuration has changed.
        var outdated = Outdated(isNewPackage);
        foreach (var process in outdated)
            await progress.StepAsync("restart", () => RestartAsync(process, starter, cancellationToken), $"{process.Name} is healthy");
        await starter.WaitForNodeAsync(cancellationToken);
        await starter.InstallAddonsAsync(isFirstStart: false, cancellationToken);
        return outdated.Count;
    }

    /// <exception cref="CommandException">The restarts would stop the cluster.</exception>
    public Task CheckAsync(bool isNewPackage, CancellationToken cancellationToken) =>
        Outdated(isNewPackage).Exists(p => p.Spec.Kind == ProcessKind.Store) ? RequireSpareMemberAsync(cancellationToken)
            : Task.CompletedTask;

    private static bool IsForeign(ProcessSpec process) => process.Kind is ProcessKind.Containerd or ProcessKind.LoadBalancer;

    private List<ClusterProcess> Outdated(bool isNewPackage) =>
        [.. after.Cluster.Processes.Where(p => !IsForeign(p.Spec) && (isNewPackage || !HasPlannedFlags(p)))];

    /// <summary>Asks the kernel, because an earlier command may have saved the plan and ended before its restarts.</summary>
    private static bool HasPlannedFlags(ClusterProcess process) => process.ReadArguments()?.SequenceEqual(process.Spec.Arguments) == true;

    /// <summary>With one or two members, a restart pauses the API in any case.</summary>
    private async Task RequireSpareMemberAsync(CancellationToken cancellationToken)
    {
        var voters = (await before.Store().ListAsync(cancellationToken)).Where(m => !m.IsLearner).ToList();
        var others = voters.Where(m => m.Name != before.Machine.StoreName).ToList();
        if (voters.Count > 2 && others.Count(m => m.Responds) <= voters.Count / 2 && before.Cluster.Process("store").IsRunning)
            throw new CommandException($"restarting {before.Machine.StoreName} would stop the cluster, because "
                + $"{string.Join(" and ", others.Where(m => !m.Responds).Select(m => m.Name))} does not respond; bring that back first");
    }

    private async Task RestartAsync(ClusterProcess process, MachineStarter starter, CancellationToken cancellationToken)
    {
        if (process.Spec.Kind == ProcessKind.Store && process.IsRunning)
            await after.Store(after.Cluster.Timeout).HandOverLeadershipAsync(process.Name, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        // Ctrl+C must not leave it stopped.
        await process.StopAsync(CancellationToken.None);
        await process.StartAsync(CancellationToken.None);
        if (process.Spec.Kind != ProcessKind.Console) await starter.WaitForHealthAsync(process, cancellationToken);
    }
}
