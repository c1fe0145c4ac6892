using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Nodes;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk down</c>.</summary>
public static class DownCommand
{
    public static Command Build(TimeProvider time)
    {
        var wipe = new Option<bool>("--wipe") { Description = "also delete the state folder: data, certificates and logs" };
        var timeout = new TimeoutOption("each call to a node's container runtime", NodeSandboxes.DefaultTimeout);
        var state = StateOption.Create();
        var command = new Command("down", "Stop the cluster and keep its data for the next `mk up`") { wipe, timeout, state };
        command.SetAction(async (result, cancellationToken) =>
        {
            var paths = ClusterPaths.From(result.GetValue(state));
            using var turn = SimulatedFolder.HasCluster(paths) ? await SimulatedFolder.LockAsync(paths, time, cancellationToken) : null;
            var cluster = LocalCluster.Open(paths, time);
            var progress = new Progress(Console.Error, time);
            await StopAsync(cluster, timeout.Read(result), progress, cancellationToken);
            if (!result.GetValue(wipe)) return 0;
            if (cluster.Spec.Machine is { } machine) await ForgetMachineAsync(machine, cluster.Paths, progress, cancellationToken);
            if (cluster.Spec.Simulation is not null) await SimulatedContext.RemoveAsync(paths, progress, cancellationToken);
            else if (await SudoUser.FindAsync(cancellationToken) is { } user)
                await new UserKubeconfig(user, cluster.Paths, progress).RemoveAsync(cancellationToken);
            cluster.Paths.Delete();
            progress.Line("✓", "state", $"{cluster.Paths.Root} deleted");
            return 0;
        });
        return command;
    }

    /// <param name="timeout">For each call to a container runtime.</param>
    internal static Task StopAsync(LocalCluster cluster, TimeSpan timeout, Progress progress, CancellationToken cancellationToken) =>
        cluster.StopAsync((socket, token) => RemovePodsAsync(socket, timeout, progress, token), progress, cancellationToken);

    private static async Task ForgetMachineAsync(MachineSpec machine, ClusterPaths paths, Progress progress,
        CancellationToken cancellationToken)
    {
        if (machine.HasSystemd) await new SystemdUnits(paths).RemoveAsync(cancellationToken);
        if (ControlPlaneList.Load(paths).Machines.Any(m => m.Name != machine.Name))
            progress.Line("!", "cluster",
                $"if it goes on, remove this machine from it: run `sudo mk leave {machine.Name}` on its control plane");
    }

    private static async Task<int> RemovePodsAsync(string socket, TimeSpan timeout, Progress progress, CancellationToken cancellationToken)
    {
        var (removed, failure) = await NodeSandboxes.RemoveAllAsync(socket, timeout, cancellationToken);
        if (failure is not null)
            progress.Line("!", "pods", $"{Path.GetFileName(Path.GetDirectoryName(socket))}: {failure}; what is left will be killed");
        return removed;
    }
}
