using System.CommandLine;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Tells the commands that only <c>mk</c> has from the verbs of kubectl, which follow kubectl's rules.</summary>
internal static class OwnCommands
{
    /// <summary>Those that change nothing.</summary>
    public static readonly string[] Reading =
    [
        "status", "doctor", "watch", "console", "certs check-expiration", "image ls", "store status", "store members", "store get",
        "store watch", "store hash", "store backups", "store alarms list", "store lease list", "store lease show", "store user list",
        "store user show", "store role list", "store role show", "store auth status",
    ];

    public static bool IsOwn(this Command command) =>
        command.Lineage().LastOrDefault() is { } top && KubectlCommand.ReadRoot().Subcommand(top.Name) is null;
}
