using System.CommandLine;
using System.Text;
using Microsoft.Win32.SafeHandles;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk watch</c>: the state of the cluster once a second, for people, or as JSON for the console.</summary>
public static class WatchCommand
{
    public static Command Build(TimeProvider time)
    {
        var output = new Option<string?>("--output", "-o")
        {
            Description = "output format: json, one document per line",
            HelpName = "FORMAT",
        };
        var state = StateOption.Create();
        var command = new Command("watch", "Watch all processes, what does not work, and what has happened") { output, state };
        command.SetAction(async (result, cancellationToken) =>
        {
            var format = result.GetValue(output);
            if (format is not (null or "json")) throw new CommandException($"unknown output format \"{format}\"; the only one is json");
            var cluster = LocalCluster.Open(ClusterPaths.From(result.GetValue(state)), time);
            var verbs = result.RootCommandResult.Command.Subcommands.Select(c => c.Name).ToHashSet(StringComparer.Ordinal);
            var screen = new WatchScreen();
            // Unlike the console's own stream, this one reports that its reader has ended.
            await using var standardOutput = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
            try
            {
                await new ClusterObserver(cluster, time).RunAsync(async (view, stop) =>
                {
                    var text = format is null ? screen.Next(view) : ViewDocument.Of(view, verbs, cluster.Spec.HasContainers) + "\n";
                    await standardOutput.WriteAsync(Encoding.UTF8.GetBytes(text), stop);
                }, cancellationToken);
            }
            catch (LoopException e) when (e.InnerException is IOException)
            {
                // Nobody reads it any more.
            }

            return 0;
        });
        return command;
    }
}
