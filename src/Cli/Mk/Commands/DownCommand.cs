using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Nodes;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk down</c>.</summary>
public static class DownCommand
{
    public static Command Build(TimeProvider time)
    {
        var wipe = new Option<bool>("--wipe") { Description = "also delete the state folder: data, certificates and logs" };
        var state = StateOption.Create();
        var command = new Command("down", "Stop the cluster and keep its data for the next `mk up`") { wipe, state };
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = LocalCluster.Open(ClusterPaths.From(result.GetValue(state)), time);
            var progress = new Progress(Console.Error, time);
            await cluster.StopAsync(NodeSandboxes.RemoveAllAsync, progress, cancellationToken);
            if (!result.GetValue(wipe)) return 0;
            cluster.Paths.Delete();
            progress.Line("✓", "state", $"{cluster.Paths.Root} deleted");
            return 0;
        });
        return command;
    }
}
