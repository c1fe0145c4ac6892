using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands.Nodes;

/// <summary><c>mk shutdown</c>.</summary>
public static class ShutdownCommand
{
    public static Command Build(TimeProvider time)
    {
        var name = new Argument<string>("NODE") { Description = "a node, such as node-1" };
        var state = StateOption.Create();
        var command = new Command("shutdown", "Shut a node down gracefully: its pods end and are replaced at once") { name, state };
        command.RequiresRoot().Requires(
            new Need(ClusterFeatures.RealNodes, "its nodes have no kubelet to shut down; use `mk drain NODE`, or `mk kill NODE`"));
        command.SetAction(async (arguments, cancellationToken) =>
        {
            var node = arguments.GetValue(name)!;
            var cluster = arguments.OpenCluster(state, time);
            cluster.Kind.Targets().RequireOwn(cluster, "shutdown", node);
            await cluster.ShutDownAsync(node, cancellationToken);
            await Console.Out.WriteLineAsync($"{node} is shut down; start it with `{Installation.RootCommand} start {node}`",
                CancellationToken.None);
        });
        return command;
    }
}
