using System.CommandLine;
using System.CommandLine.Completions;
using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Help;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;

namespace MiniKube.Mk.Tests.Reference;

/// <summary>Writes the manual's reference of commands.</summary>
internal sealed partial class CommandsPage
{
    /// <summary>A flag is described once if at least this many commands have it with the same description.</summary>
    private const int MinSharing = 4;

    private readonly GroupedCommands _root;
    private readonly List<Flag> _common;
    private readonly (string Name, List<Flag> Flags)[] _sets =
    [
        ("Connection", FlagsOf(new Connection().Verb(new Command("verb"), (_, _, _) => Task.FromResult(0)))),
        ("Store", FlagsOf(StoreTarget.Bind(new Command("verb"), (_, _, _) => Task.FromResult(0))).FindAll(flag => flag.Name != "--state")),
    ];

    public CommandsPage(GroupedCommands root)
    {
        _root = root;
        _common =
        [
            .. Documented(root).SelectMany(OutsideOfSets).CountBy(flag => flag).Where(count => count.Value >= MinSharing)
                .OrderByDescending(count => count.Value).Select(count => count.Key).DistinctBy(flag => flag.Name)
                .OrderBy(flag => flag.Name, StringComparer.Ordinal),
        ];
    }

    public static IEnumerable<Command> Documented(GroupedCommands root) => root.Groups.SelectMany(Listed).SelectMany(WithSubcommands);

    public string Text() => Paragraphs(
    [
        "# Commands",
        "`mk help COMMAND` prints the same in a terminal. [Kinds of cluster](kinds.md) shows what works where, and what needs root.\n"
            + "Flags that many commands have are described once, under [Shared flags](#shared-flags). "
            + "The node shell commands are for the shell of `mk ssh`.",
        "| group | commands |\n|---|---|\n" + string.Join('\n', _root.Groups.Select(group =>
            $"| {GroupedCommands.TitleOf(group.Key)} | {string.Join(", ", Listed(group).Select(c => $"[{c.Name}](#mk-{c.Name})"))} |")),
        .. _root.Groups.SelectMany(group =>
            Listed(group).SelectMany(WithSubcommands).Select(Section).Prepend($"## {GroupedCommands.TitleOf(group.Key)}")),
        "## Shared flags",
        Lines(_common),
        .. _sets.Select(set => $"### {set.Name} flags\n\n{Lines(set.Flags)}"),
    ]) + "\n";

    /// <summary>Whether the commands of a node's shell are hidden depends on the environment.</summary>
    private static IEnumerable<Command> Listed(IGrouping<CommandGroup, Command> group) =>
        group.Where(command => !command.Hidden || group.Key == CommandGroup.NodeShell);

    private static IEnumerable<Command> WithSubcommands(Command command) => command.Descendants().Where(c => !c.Hidden).Prepend(command);

    private string Section(Command command)
    {
        var (name, flags) = (command.FullName(), OutsideOfSets(command).ToLookup(_common.Contains));
        var description = (command.Description ?? "").Split('\n', 2);
        var usage = string.Join(' ', command.Arguments.Select(Usage).Prepend($"mk {name}")) + (command.Action is null ? " COMMAND" : "");
        var aliases = string.Concat(command.Aliases.Order(StringComparer.Ordinal).Select(alias => $" Also `{alias}`."));
        var needs = command.Action is null ? "" : HelpPrinter.NeedsOf(command);
        var shared = string.Join(", ", flags[true].Select(flag => $"`{flag.Name}`")
            .Concat(SetsOf(command).Select(set => set.Name.ToLowerInvariant()).Select(set => $"[{set} flags](#{set}-flags)")));
        return Paragraphs(
        [
            $"{(name == command.Name ? "###" : "####")} mk {name}",
            $"`{usage}`: {Escape(description[0].TrimEnd('.'))}.{aliases} {needs}".TrimEnd(),
            description is [_, var more] ? $"```\n{more.Trim('\n')}\n```" : "",
            string.Join('\n', command.Arguments.Where(a => a.Description is not null).Select(a => Item(a.Name, a.Description, ""))
                .Concat(flags[false].Select(flag => flag.Line)).Concat(shared.Length > 0 ? [$"- Shared: {shared}"] : [])),
        ]);
    }

    private IEnumerable<(string Name, List<Flag> Flags)> SetsOf(Command command) =>
        _sets.Where(set => set.Flags.TrueForAll(FlagsOf(command).Contains));

    private IEnumerable<Flag> OutsideOfSets(Command command) => FlagsOf(command).Except(SetsOf(command).SelectMany(set => set.Flags));

    private static List<Flag> FlagsOf(Command command) =>
        [.. command.Options.Where(o => !o.Hidden).Select(o => new Flag(o.Name, Item(Usage(o), o.Description, DefaultOf(o))))];

    private static string Usage(Argument argument)
    {
        var name = argument.Arity.MaximumNumberOfValues > 1 ? argument.Name.TrimEnd('.') + "..." : argument.Name;
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static string Usage(Option option)
    {
        var names = string.Join(", ", option.Aliases.Order(StringComparer.Ordinal).Append(option.Name));
        if (option is Option<bool> or Option<bool?>) return names;
        var choices = string.Join('|', option.GetCompletions(CompletionContext.Empty).Select(c => c.Label).Order(StringComparer.Ordinal));
        var value = option.HelpName ?? (choices.Length > 0 ? choices : "VALUE");
        return CommandLine.NeedsValue(option) ? $"{names} {value}" : $"{names}[={value}]";
    }

    private static string DefaultOf(Option option) => (option.HasDefaultValue ? option.GetDefaultValue() : null) switch
    {
        null or false or "" or long.MaxValue => option.Required ? " (required)" : "",
        true => " (default `true`)",
        string[] values => $" (default `{string.Join(',', values)}`)",
        var value => string.Create(CultureInfo.InvariantCulture, $" (default `{value}`)"),
    };

    private static string Item(string usage, string? description, string suffix) =>
        $"- `{usage}`{(description is null ? "" : ": " + Escape(description.ReplaceLineEndings(" ")))}{suffix}";

    private static string Lines(List<Flag> flags) => string.Join('\n', flags.Select(flag => flag.Line));

    private static string Paragraphs(IEnumerable<string> texts) => string.Join("\n\n", texts.Where(text => text.Length > 0));

    private static string Escape(string text) => CodeOrMarkup().Replace(text, match => match.Length > 1 ? match.Value : $"\\{match.Value}");

    [GeneratedRegex("`[^`]*`|[*<~$]")]
    private static partial Regex CodeOrMarkup();

    private sealed record Flag(string Name, string Line);
}
