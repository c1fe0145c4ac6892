using System.CommandLine;
using System.CommandLine.Parsing;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Refuses empty and blank values, which usually come from a shell variable that is not set. Otherwise they would select the
/// default cluster, every key, or a member that has no name yet. Commands that only read accept them, and the verbs of kubectl
/// are left to its rules.</summary>
internal static class BlankValues
{
    public const string StateVariable = "MK_STATE";

    /// <summary>The command, and its option or argument for which a blank value is data, or only widens what is read. As with etcdctl, a
    /// role is given all keys by an empty prefix.</summary>
    internal static readonly string[] Allowed =
    [
        "store put VALUE", "store elect VALUE", "up --disable", "init --disable",
        "store role allow KEY", "store role deny KEY", "store lock COMMAND", "ssh COMMAND", "local WORKLOAD", "explore PROGRAM",
        "explore --feature-gates", "token create --description", "trace --namespace", "crictl ps --name", "crictl pods --name",
    ];

    /// <param name="words">The command line as it was typed, because the parser takes <c>--wipe=</c> for <c>--wipe</c>.</param>
    /// <param name="stateVariable">The value of <see cref="StateVariable"/>; null if it is not set.</param>
    /// <exception cref="CommandException">A value is blank.</exception>
    public static void Refuse(ParseResult parsed, IEnumerable<string> words, string? stateVariable)
    {
        var command = parsed.CommandResult.Command;
        if (OwnCommands.Reading.Contains(command.FullName())) return;
        var cutShort = words.TakeWhile(word => word != "--").Select(word => word.TrimEnd())
            .Where(word => word.EndsWith('=')).Select(word => word[..^1]);
        var switches = command.Options.Where(o => o is Option<bool> or Option<bool?> && cutShort.Any(o.Aliases.Append(o.Name).Contains));
        var blank = switches.Select(option => option.Name).Concat(parsed.CommandResult.Children.Select(BlankName).OfType<string>());
        if (blank.FirstOrDefault(name => !Allowed.Contains($"{command.FullName()} {name}")) is { } refused && command.IsOwn())
            throw new CommandException($"{refused} must not be empty");
        if (stateVariable?.Trim() is "" && ClusterChoice.UsesDefault(parsed) && command.IsOwn())
            throw new CommandException($"{StateVariable} must not be empty; unset it, or name a state folder");
    }

    /// <summary>A list of only commas has no items.</summary>
    private static string? BlankName(SymbolResult result) => result switch
    {
        OptionResult { Option: Option<string[]> list } when result.Tokens.Any(t => t.Value.Split(',').All(IsBlank)) => list.Name,
        OptionResult given when result.Tokens.Any(token => IsBlank(token.Value)) => given.Option.Name,
        ArgumentResult given when result.Tokens.Any(token => IsBlank(token.Value)) => given.Argument.Name,
        _ => null,
    };

    private static bool IsBlank(string text) => string.IsNullOrWhiteSpace(text);
}
