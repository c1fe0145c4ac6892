using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Help;

/// <summary>Prints the groups of commands, or the usual help of one command and what it needs.</summary>
internal sealed class HelpPrinter(HelpAction usual) : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public static string Overview(GroupedCommands root)
    {
        var width = root.Subcommands.Where(c => !c.Hidden).Max(c => c.Name.Length);
        var sections = root.Groups.Where(group => group.Any(c => !c.Hidden)).Select(group => $"{GroupedCommands.TitleOf(group.Key)}:\n"
            + string.Concat(group.Where(c => !c.Hidden).Select(c => $"  {c.Name.PadRight(width)}   {c.Description?.Split('\n')[0]}\n")));
        return $"""
            {root.Description}

            {string.Join('\n', sections)}
            Usage:
              mk [command] [options]

            Use "mk <command> --help" for more information about a given command, and "mk --version" for the version.
            In the source tree, ./mk also has the commands test, bench, simulate, fuzz, compare, package and docs.
            """;
    }

    /// <summary>Sentences about where the command works and where it needs root; empty if it has no needs.</summary>
    public static string NeedsOf(Command command)
    {
        var kinds = command.Kinds.All.Where(command.WorksIn).ToList();
        var text = kinds.Count == command.Kinds.All.Count ? "" : $"Works in {Names(kinds)} clusters.";
        if (command.DeclaredRoot() is not { } root) return text;
        var withRoot = kinds.FindAll(root.AppliesTo);
        var flag = root.OnlyWith is null ? "" : $" with {root.OnlyWith.Name}";
        return $"{text} Needs root{flag}{(withRoot.Count == kinds.Count ? "" : $" in {Names(withRoot)} clusters")}.".TrimStart();
    }

    public override int Invoke(ParseResult parseResult)
    {
        var (command, output) = (parseResult.CommandResult.Command, parseResult.InvocationConfiguration.Output);
        if (command is GroupedCommands root)
        {
            output.WriteLine(Overview(root));
            return 0;
        }

        var exitCode = usual.Invoke(parseResult);
        if (!command.Hidden && NeedsOf(command) is { Length: > 0 } needs) output.WriteLine(needs);
        return exitCode;
    }

    private static string Names(List<ClusterKind> kinds) =>
        kinds is [var only] ? only.Name : $"{string.Join(", ", kinds.SkipLast(1).Select(kind => kind.Name))} and {kinds[^1].Name}";
}
