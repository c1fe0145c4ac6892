using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Handover;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk;

/// <summary>Tells the commands that only <c>mk</c> has from the verbs of kubectl, which follow kubectl's rules.</summary>
internal static class OwnCommands
{
    public static bool IsOwn(this Command command) =>
        command.Lineage().LastOrDefault() is { } top && KubectlCommand.ReadRoot().Subcommand(top.Name) is null;
}
