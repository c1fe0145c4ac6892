using System.CommandLine;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Where a command is in the tree of commands.</summary>
internal static class CommandPaths
{
    /// <summary>The words after <c>mk</c>, such as <c>drill run</c>.</summary>
    public static string FullName(this Command command) => string.Join(' ', command.Lineage().Reverse().Select(c => c.Name));

    /// <summary>The command and then its parents, without the root.</summary>
    public static IEnumerable<Command> Lineage(this Command command) =>
        command is RootCommand ? [] : command.Parents.OfType<Command>().SelectMany(Lineage).Prepend(command);

    /// <summary>All commands below this one, each before its subcommands.</summary>
    public static IEnumerable<Command> Descendants(this Command command) => command.Subcommands.SelectMany(c => c.Descendants().Prepend(c));
}
