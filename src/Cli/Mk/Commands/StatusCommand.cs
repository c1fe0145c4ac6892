using System.CommandLine;
using System.Text;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk status</c>. The exit code is 0 if every process is healthy, else 1.</summary>
public static class StatusCommand
{
    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public static Command Build(TimeProvider time)
    {
        var watch = new Option<bool>("--watch", "-w") { Description = "refresh the table every two seconds" };
        var state = StateOption.Create();
        var command = new Command("status", "Show the state, resource usage, role and health of every process") { watch, state };
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = LocalCluster.Open(ClusterPaths.From(result.GetValue(state)), time);
            while (result.GetValue(watch))
            {
                var table = StatusTable.Full(await cluster.ReadStatusAsync(Interval, cancellationToken));
                await StandardOutput.WriteAsync(Encoding.UTF8.GetBytes(TerminalText.Screen(table, time.GetUtcNow())), cancellationToken);
            }

            var processes = await cluster.ReadStatusAsync(Sample, cancellationToken);
            await Console.Out.WriteAsync(StatusTable.Full(processes));
            return processes.All(p => p.IsHealthy) ? 0 : 1;
        });
        return command;
    }
}
