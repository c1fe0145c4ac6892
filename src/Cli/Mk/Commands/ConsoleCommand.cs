using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk console</c>.</summary>
public static class ConsoleCommand
{
    public static Command Build(TimeProvider time)
    {
        var state = StateOption.Create();
        var command = new Command("console", "Print the address of the console, a web page that shows the cluster") { state };
        command.WorksEverywhere();
        command.SetAction(async (result, _) =>
        {
            var cluster = result.OpenCluster(state, time);
            if (cluster.Spec.IsWorker)
                throw new CommandException("a worker has no console; each machine of the control plane has one");
            if (cluster.Spec.ConsolePort == 0)
                throw new CommandException("the cluster has no console; add it with `mk up --console-port 8080`");
            var url = ConsoleProcess.Url(cluster.Spec, cluster.Paths)
                ?? throw new CommandException("the console has not started yet; see `mk logs console`");
            if (!cluster.Processes.Any(p => p.Spec.Kind == ProcessKind.Console && p.IsRunning))
                await Console.Error.WriteLineAsync(Installation.Hint(
                    "warning: the console is not running; see `mk logs console`, or start it with `mk start console`"),
                    CancellationToken.None);
            await Console.Out.WriteLineAsync(url, CancellationToken.None);
            if (cluster.Spec is { Machine.Address: var address, ConsolePort: var port })
                await Console.Error.WriteLineAsync($"From another computer, first run: ssh -L {port}:127.0.0.1:{port} {address}",
                    CancellationToken.None);
            return 0;
        });
        return command;
    }
}
