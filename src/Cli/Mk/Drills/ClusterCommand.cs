using System.CommandLine.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills;

/// <summary>Runs <c>mk</c> on a cluster, so that a drill does exactly what the commands that it shows would do.</summary>
internal static class ClusterCommand
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    /// <summary>It cannot be cancelled: a command that moves or restores data must not be killed halfway.</summary>
    /// <param name="command">What a user would type after <c>mk</c>.</param>
    /// <exception cref="ClusterException">It did not end in time.</exception>
    public static async Task<ToolResult> RunAsync(LocalCluster cluster, string command, TimeProvider time)
    {
        using var limit = new CancellationTokenSource(TimeLimit, time);
        try
        {
            return await Tool.RunAsync(cluster.Paths.Binary("mk"), CommandLineParser.SplitCommandLine(command),
                environment: [("MK_STATE", cluster.Paths.Root), ("KUBECONFIG", cluster.Paths.AdminKubeconfig)],
                cancellationToken: limit.Token);
        }
        catch (OperationCanceledException)
        {
            throw new ClusterException($"`mk {command}` did not end within {TimeLimit.TotalMinutes:0} minutes");
        }
    }
}
