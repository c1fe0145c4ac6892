using System.CommandLine;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary>
/// <c>mk store recover</c>: starts a new cluster from the best surviving member after a permanent loss of quorum. Without <c>--yes</c> it
/// only reports what may be lost.
/// </summary>
internal static class RecoverCommand
{
    public static Command Build(TimeProvider time)
    {
        var state = StateOption.Create();
        var folders =
            new Option<string[]>(
                "--data-dir")
            {
                Description = "data folders of the surviving members (default those of the local cluster)",
                HelpName = "DIR",
            };
        var yes = new Option<bool>("--yes")
        {
            Description = "recover the data; without this flag, only print what would be done and what may be lost",
        };
        var command = new Command("recover",
            "Start a new cluster from the best surviving member after a permanent loss of quorum") { folders, yes, state };
        command.SetAction(async (arguments, cancellation) =>
        {
            var given = arguments.GetValue(folders) ?? [];
            var confirmed = arguments.GetValue(yes);
            var (chosen, local) = given.Length > 0
                ? (given.Select(Path.GetFullPath).ToList(), false)
                : (Local(ClusterPaths.From(arguments.GetValue(state)), confirmed, time), true);
            var code = await StoreProgram.RunAsync(["recover", .. chosen.Select(f => $"--data-dir={f}"),
                .. confirmed ? ["--yes"] : Array.Empty<string>()], cancellation);
            if (code == 0 && confirmed && local)
                await Console.Out.WriteLineAsync(Installation.Hint(
                    "To restore all members of the local cluster, run `mk store snapshot restore` with the saved file, and then `mk up`."));
            return code;
        });
        return command;
    }

    private static List<string> Local(ClusterPaths paths, bool confirmed, TimeProvider time)
    {
        var cluster = LocalCluster.Open(paths, time);
        var running = cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Store && p.IsRunning).Select(p => p.Name).ToList();
        if (confirmed && running.Count > 0)
            throw new CommandException($"{string.Join(", ", running)} must be stopped first: mk stop {string.Join(' ', running)}");
        return [.. Enumerable.Range(1, cluster.Spec.Stores).Select(paths.Store)];
    }
}
