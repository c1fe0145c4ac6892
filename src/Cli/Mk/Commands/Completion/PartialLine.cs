using System.CommandLine;
using System.CommandLine.Completions;

namespace MiniKube.Cli.Mk.Commands.Completion;

/// <summary>A command line up to the cursor. Unlike the parser, it accepts any mistake.</summary>
internal sealed class PartialLine
{
    private readonly List<Command> _path;
    private readonly List<string> _arguments = [];
    private readonly Dictionary<string, string> _values = [];

    private PartialLine(RootCommand root) => _path = [root];

    public Command Command => _path[^1];

    /// <summary>The names of the commands, such as <c>rollout undo</c>.</summary>
    public string CommandName => string.Join(' ', _path.Skip(1).Select(c => c.Name));

    /// <summary>The finished words that are neither commands nor options.</summary>
    public IReadOnlyList<string> Arguments => _arguments;

    /// <summary>The values of the finished options, by their long names.</summary>
    public IReadOnlyDictionary<string, string> Values => _values;

    /// <summary>The option whose value is being typed, if any.</summary>
    public Option? Option { get; private set; }

    /// <summary>What is being typed, without <see cref="Prefix"/>.</summary>
    public string Current { get; private set; } = "";

    /// <summary><c>--name=</c> if the value is typed in the same word as its option.</summary>
    public string Prefix { get; private set; } = "";

    /// <summary>Whether a command or an argument of mk is being typed.</summary>
    public bool IsAtArgument => Option is null && !IsAfterDashes && !Current.StartsWith('-');

    public bool IsAfterDashes { get; private set; }

    /// <param name="words">The last one is unfinished, and may be empty.</param>
    public static PartialLine Parse(RootCommand root, IReadOnlyList<string> words)
    {
        var line = new PartialLine(root) { Current = words.Count > 0 ? words[^1] : "" };
        foreach (var word in words.SkipLast(1).TakeWhile(_ => !line.IsAfterDashes)) line.Read(word);
        if (line is { Option: null, IsAfterDashes: false } && line.Current.Split('=', 2) is [['-', ..] flag, var value])
            (line.Option, line.Prefix, line.Current) = (line.Find(flag), flag + "=", value);
        return line;
    }

    /// <summary>The candidates that are known without a cluster.</summary>
    public IEnumerable<(string Word, string? Description)> Candidates()
    {
        if (Option is not null) return Option.GetCompletions(CompletionContext.Empty).Select(c => (c.Label, (string?)null));
        if (IsAfterDashes || Prefix.Length > 0) return [];
        var command = _path[^1];
        if (Current.StartsWith('-'))
        {
            return command.Options.Concat(_path[0].Options.Where(o => o.Recursive)).Where(o => !o.Hidden)
                .SelectMany(o => o.Aliases.Where(a => a is ['-', not '?', ..]).Prepend(o.Name).Select(name => (name, o.Description)));
        }

        if (_arguments.Count > 0) return [];
        return command.Subcommands.Where(c => !c.Hidden).Select(c => (c.Name, c.Description))
            .Concat(command.Arguments.Take(1)
                .SelectMany(a => a.GetCompletions(CompletionContext.Empty)).Select(c => (c.Label, (string?)null)));
    }

    private void Read(string word)
    {
        if (Option is not null) (_values[Option.Name], Option) = (word, null);
        else if (word == "--") IsAfterDashes = true;
        else if (word.StartsWith('-')) ReadOption(word.Split('=', 2));
        else if (_arguments.Count == 0 && CommandLine.Subcommand(_path[^1], word) is { } next) _path.Add(next);
        else if (word != "help" || _path.Count > 1) _arguments.Add(word);
    }

    private void ReadOption(string[] parts)
    {
        if (Find(parts[0]) is not { } option) return;
        if (parts is [_, var value]) _values[option.Name] = value;
        else if (CommandLine.NeedsValue(option)) Option = option;
    }

    /// <summary>An option may come before its command. It then has the meaning that it has for most commands.</summary>
    private Option? Find(string flag) => CommandLine.Find(_path[^1].Options, flag) ?? CommandLine.AllOptions(_path[^1])
        .Where(o => o.Name == flag || o.Aliases.Contains(flag)).GroupBy(o => o.Name).MaxBy(g => g.Count())?.First();
}
