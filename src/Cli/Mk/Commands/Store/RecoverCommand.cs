using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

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
        command.AllowsOneOf(folders, state);
        command.RequiresRoot(onlyOn: ClusterFeatures.Machines, onlyWith: yes).Requires(SharedNeeds.StoreMembers);
        command.SetAction(async (arguments, cancellation) =>
        {
            var given = arguments.GetValue(folders) ?? [];
            var confirmed = arguments.GetValue(yes);
            if (given.Length > 0) return await StoreProgram.RunAsync(Arguments(given.Select(Path.GetFullPath), confirmed), cancellation);
            var cluster = arguments.OpenCluster(state, time);
            MachineStore.RequireMember(cluster.Spec);
            return await cluster.Kind.Store().RecoverAsync(cluster, confirmed, time, cancellation);
        });
        return command;
    }

    public static string[] Arguments(IEnumerable<string> folders, bool confirmed) =>
        ["recover", .. folders.Select(f => $"--data-dir={f}"), .. confirmed ? ["--yes"] : Array.Empty<string>()];
}
