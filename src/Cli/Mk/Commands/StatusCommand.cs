using System.CommandLine;
using System.Text;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Machines;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk status</c>. The exit code is 0 if every process and machine is healthy, else 1.</summary>
public static class StatusCommand
{
    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public static Command Build(TimeProvider time)
    {
        var watch = new Option<bool>("--watch", "-w") { Description = "refresh the table every two seconds" };
        var allNodes = new Option<bool>("--all-nodes")
        {
            Description = $"list every simulated node; by default, more than {NodeSummary.MaxListed} are summarized",
        };
        var state = StateOption.Create();
        var command = new Command("status", "Show the state, resource usage, role and health of every process and machine")
        {
            watch, allNodes, state,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = LocalCluster.Open(ClusterPaths.From(result.GetValue(state)), time);
            while (result.GetValue(watch))
            {
                var (table, _) = await ReadAsync(cluster, Interval, result.GetValue(allNodes), time, cancellationToken);
                await StandardOutput.WriteAsync(Encoding.UTF8.GetBytes(TerminalText.Screen(table, time.GetUtcNow())), cancellationToken);
            }

            var (text, isHealthy) = await ReadAsync(cluster, Sample, result.GetValue(allNodes), time, cancellationToken);
            await Console.Out.WriteAsync(text);
            return isHealthy ? 0 : 1;
        });
        return command;
    }

    private static async Task<(string Text, bool IsHealthy)> ReadAsync(LocalCluster cluster, TimeSpan sample, bool allNodes,
        TimeProvider time, CancellationToken cancellationToken)
    {
        if (cluster.Spec.Machine is not null)
        {
            var survey = await new SurveyReader(cluster, time).ReadAsync(sample, cancellationToken);
            return (MachineTable.Full(survey.Machines, survey.ApiFailure),
                survey.ApiFailure.Length == 0 && survey.Machines.All(m => m.IsHealthy));
        }

        var processes = await cluster.ReadStatusAsync(sample, cancellationToken);
        var simulated = cluster.Spec.Simulation is null ? "" : Simulated.SimulatedTables.Text(cluster.Paths, processes, allNodes);
        return (StatusTable.Full(processes, Mysteries.MysteryState.IsUnsolved(cluster.Paths)) + simulated,
            processes.All(p => p.IsHealthy));
    }
}
