using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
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
        command.RequiresRoot(onlyOn: ClusterFeatures.Machines, onlyWith: yes).Requires(SharedNeeds.StoreMembers);
        command.SetAction(async (arguments, cancellation) =>
        {
            var given = arguments.GetValue(folders) ?? [];
            var confirmed = arguments.GetValue(yes);
            if (given.Length > 0) return await StoreProgram.RunAsync(Arguments(given.Select(Path.GetFullPath), confirmed), cancellation);
            var cluster = LocalCluster.Open(ClusterPaths.From(arguments.GetValue(state)), time);
            MachineStore.RequireMember(cluster.Spec);
            return confirmed && cluster.Spec.Machine is not null
                ? await Machines.MachineRecovery.RunAsync(new Machines.Member(cluster, time), time, cancellation)
                : await RecoverLocalAsync(cluster, confirmed, cancellation);
        });
        return command;
    }

    private static string[] Arguments(IEnumerable<string> folders, bool confirmed) =>
        ["recover", .. folders.Select(f => $"--data-dir={f}"), .. confirmed ? ["--yes"] : Array.Empty<string>()];

    private static async Task<int> RecoverLocalAsync(LocalCluster cluster, bool confirmed, CancellationToken cancellationToken)
    {
        var running = cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Store && p.IsRunning).Select(p => p.Name).ToList();
        if (confirmed && running.Count > 0)
            throw new CommandException($"{string.Join(", ", running)} must be stopped first: mk stop {string.Join(' ', running)}");
        var folders = Enumerable.Range(1, cluster.Spec.Stores).Select(cluster.Paths.Store);
        var result = await StoreProgram.CallAsync(Arguments(folders, confirmed), cancellationToken);
        if (cluster.Spec.Machine is not null)
        {
            var next = $"If the other machines are lost for good, run:\n  {Installation.RootCommand} store recover --yes";
            result = result with { Output = result.Output.Replace("Stop all members first.", next, StringComparison.Ordinal) };
        }

        if (result.ExitCode != 0 || !confirmed) return await StoreProgram.PrintAsync(result);
        var advice = result.Output + Installation.Hint(
            "To restore all members of the local cluster, run `mk store snapshot restore` with the saved file, and then `mk up`.");
        return await StoreProgram.PrintAsync(result with { Output = advice + "\n" });
    }
}
