using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>
/// Accepts the forms that kubectl accepts: options before the verb, <c>-nNAME</c>, <c>-itc NAME</c>, a value that begins with a dash. An
/// unknown option is an error and never taken for an argument.
/// </summary>
public static class CommandLine
{
    /// <summary>The words as the parser needs them: the command first, and each option with its value after <c>=</c>.</summary>
    /// <exception cref="CommandLineException">No such command or option.</exception>
    public static IReadOnlyList<string> Normalize(RootCommand root, IReadOnlyList<string> words)
    {
        var (path, rest) = Split(root, words);
        var name = NameOf(path);
        var result = new TypedWords(name, path.Count > 1 && !path[^1].IsOwn());
        var options = path.SelectMany(c => c.Options).Reverse().ToList(); // a command's own flag hides that of its parent
        var i = 0;
        for (; i < rest.Count && rest[i] != "--"; i++)
        {
            var word = rest[i];
            if (word.StartsWith("--", StringComparison.Ordinal)) Long(word, options, name, rest, ref i, result);
            else if (word.Length > 1 && word[0] == '-') Short(word, options, name, rest, ref i, result);
            else result.AddArgument(word);
        }

        return [.. path.Skip(1).Select(c => c.Name), .. result.ForParser(), .. rest.Skip(i)];
    }

    /// <summary>Returns the command that the arguments select, even if its options are invalid.</summary>
    public static Command CommandOf(RootCommand root, IReadOnlyList<string> words) => Split(root, words).Path[^1];

    /// <summary>Separates the names of commands from all other words.</summary>
    private static (List<Command> Path, List<string> Others) Split(RootCommand root, IReadOnlyList<string> words)
    {
        if (words is ["help", ..]) words = [.. words.Skip(1), "--help"];
        List<Command> path = [root];
        List<string> rest = [];
        var known = AllOptions(root).ToList();
        for (var i = 0; i < words.Count; i++)
        {
            if (words[i] == "--" || path[^1].Subcommands.Count == 0)
            {
                rest.AddRange(words.Skip(i));
                break;
            }

            if (words[i].StartsWith('-'))
            {
                rest.Add(words[i]);
                if (!words[i].Contains('=', StringComparison.Ordinal) && Find(known, words[i]) is { } option && i + 1 < words.Count
                    && (option is ModeOption mode ? mode.Takes(words[i + 1]) : TakesValue(option)))
                    rest.Add(words[++i]);
                continue;
            }

            if (Subcommand(path[^1], words[i]) is not { } next)
            {
                // After an unknown option, the word may be its value, and the option is the mistake to report.
                if (rest is not [.., (['-', _] or ['-', '-', ..]) and var flag] || Find(known, flag.Split('=')[0]) is not null)
                    RequireCommand(path, words[i]);
                rest.AddRange(words.Skip(i));
                break;
            }

            path.Add(next);
        }

        return (path, rest);
    }

    private static string NameOf(List<Command> path) => string.Join(' ', path.Skip(1).Select(c => c.Name).Prepend("mk"));

    private static void RequireCommand(List<Command> path, string word)
    {
        var (command, name) = (path[^1], NameOf(path));
        if (command.Arguments.Count > 0 || (command.Action is not null && command is not RootCommand)) return;
        var ofKubectl = path.Skip(1).Aggregate((KubectlCommand?)KubectlCommand.ReadRoot(), (at, c) => at?.Subcommand(c.Name));
        var close = Suggestions.For(word,
            command.Subcommands.Where(c => !c.Hidden).Select(c => c.Name).Concat(ofKubectl?.SubcommandNames ?? []));
        throw new CommandLineException(command is RootCommand
            ? $"error: unknown command \"{word}\" for \"{name}\"\n{close}Run '{name} --help' for usage."
            : $"error: unknown command \"{word}\"\n{close}See '{name} -h' for help and examples");
    }

    private static void Long(string word, List<Option> options, string name, List<string> rest, ref int i, TypedWords result)
    {
        var equals = word.IndexOf('=');
        var flag = equals < 0 ? word : word[..equals];
        var option = Find(options, flag) ?? throw UnknownFlag(name, flag, word);
        Add(option, flag, equals < 0 ? null : word[(equals + 1)..], rest, ref i, result);
    }

    private static void Short(string word, List<Option> options, string name, List<string> rest, ref int i, TypedWords result)
    {
        for (var at = 1; at < word.Length; at++)
        {
            var flag = "-" + word[at];
            var option = Find(options, flag) ?? throw UnknownFlag(name, flag, word);
            var tail = word[(at + 1)..];
            if (!TakesValue(option) && !tail.StartsWith('='))
            {
                result.AddFlag(option, flag, value: null);
                continue;
            }

            Add(option, flag, tail switch { "" => null, ['=', _, ..] => tail[1..], _ => tail }, rest, ref i, result);
            return;
        }
    }

    /// <param name="word">The word that contains the flag.</param>
    internal static CommandLineException UnknownFlag(string command, string flag, string word) =>
        new($"error: unknown {(flag is ['-', var letter] ? $"shorthand flag: '{letter}' in {word}" : $"flag: {flag}")}\n"
            + $"See '{command} --help' for usage.");

    private static void Add(Option option, string flag, string? value, List<string> rest, ref int i, TypedWords result)
    {
        if (value is null && NeedsValue(option))
        {
            if (i + 1 >= rest.Count)
                throw result.Mistake($"flag needs an argument: {(flag is ['-', var letter] ? $"'{letter}' in " : "")}{flag}");
            value = rest[++i];
        }
        else if (value is null && option is ModeOption mode && i + 1 < rest.Count && mode.Takes(rest[i + 1]))
        {
            value = rest[++i];
        }

        result.AddFlag(option, flag, value);
    }

    /// <summary>Whether the word after the option is its value.</summary>
    internal static bool NeedsValue(Option option) => TakesValue(option) && !DefaultsWhenBare(option);

    internal static Command? Subcommand(Command parent, string word) =>
        parent.Subcommands.FirstOrDefault(c => c.Name == word || c.Aliases.Contains(word));

    private static bool TakesValue(Option option) => option is not (Option<bool> or Option<bool?>) && option.ValueType != typeof(void);

    /// <summary>Like kubectl, accepts <c>--dry-run</c> and <c>--cascade</c> without a value.</summary>
    private static bool DefaultsWhenBare(Option option) => option.Arity.MinimumNumberOfValues == 0 && option.ValueType == typeof(string);

    internal static Option? Find(IEnumerable<Option> options, string flag) =>
        options.FirstOrDefault(o => o.Name == flag || o.Aliases.Contains(flag));

    internal static IEnumerable<Option> AllOptions(Command command) => command.Options.Concat(command.Subcommands.SelectMany(AllOptions));
}
