using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Machine;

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
            var cluster = LocalCluster.Open(ClusterPaths.From(result.GetValue(state)), time);
            var progress = new Progress(Console.Error, time);
            var limit = timeout.Read(result);
            await cluster.StopAsync((socket, token) => RemovePodsAsync(socket, limit, progress, token), progress, cancellationToken);
            if (!result.GetValue(wipe)) return 0;
            if (await SudoUser.FindAsync(cancellationToken) is { } user)
                await new UserKubeconfig(user, cluster.Paths, progress).RemoveAsync(cancellationToken);
            cluster.Paths.Delete();
            progress.Line("✓", "state", $"{cluster.Paths.Root} deleted");
            return 0;
        });
        return command;
    }

    private static async Task<int> RemovePodsAsync(string socket, TimeSpan timeout, Progress progress, CancellationToken cancellationToken)
    {
        var (removed, failure) = await NodeSandboxes.RemoveAllAsync(socket, timeout, cancellationToken);
        if (failure is not null)
            progress.Line("!", "pods", $"{Path.GetFileName(Path.GetDirectoryName(socket))}: {failure}; what is left will be killed");
        return removed;
    }
}
