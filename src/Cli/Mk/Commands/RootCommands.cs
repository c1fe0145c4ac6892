using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.InteropServices;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>What all commands that change a local cluster have in common.</summary>
internal static partial class RootCommands
{
    /// <summary>The user of a cluster must be able to read the records of its processes, and pods the files of their images.</summary>
    private const uint UsualUmask = 0b000_010_010;

    /// <summary>Does nothing for other commands, and for their help.</summary>
    /// <exception cref="CommandException">The command needs root, or does not work on the simulated cluster.</exception>
    public static void Prepare(ParseResult parsed, string[] args)
    {
        List<string> names = [];
        for (var at = parsed.CommandResult; at?.Command is { } command and not RootCommand; at = at.Parent as CommandResult)
            names.Insert(0, command.Name);
        if (parsed.Action != parsed.CommandResult.Command.Action) return;
        var name = string.Join(' ', names);
        if (SimulatedCommands.Admit(parsed, name) || !Installation.NeedsRoot(name)) return;
        if (!Environment.IsPrivilegedProcess)
            throw new CommandException($"this command needs root; run: mk {string.Join(' ', args.Select(Installation.Quote))}"
                + (name == "up" ? "\nFor a cluster with simulated nodes, which needs no root, run: mk up --simulated" : ""));
        _ = Umask(UsualUmask);
    }

    [LibraryImport("libc", EntryPoint = "umask")]
    private static partial uint Umask(uint mask);
}
