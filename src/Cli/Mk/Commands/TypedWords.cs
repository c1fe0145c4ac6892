using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>Collects the flags and arguments of a command, and writes them as the parser needs them.</summary>
/// <param name="isOfKubectl">Whether kubectl has the command. Then values are read as Go reads them, and the last of a repeated flag
/// wins, so that an alias can be overridden.</param>
internal sealed class TypedWords(string command, bool isOfKubectl)
{
    private readonly List<(Option? Option, string Text, string? Value)> _words = [];

    public void AddArgument(string word) => _words.Add((null, word, null));

    /// <param name="value">Null for a flag that stands alone.</param>
    /// <exception cref="CommandLineException">The value does not fit the flag.</exception>
    public void AddFlag(Option option, string flag, string? value)
    {
        if (isOfKubectl && value is not null)
        {
            value = GoValues.Convert(option, value, out var problem);
            var names = string.Join(", ", option.Aliases.Where(alias => alias is ['-', _]).Append(option.Name));
            if (problem is not null) throw Mistake($"invalid argument {GoText.Quote(value)} for \"{names}\" flag: {problem}");
        }

        if (isOfKubectl && !option.ValueType.IsArray) _words.RemoveAll(word => word.Option == option);
        _words.Add((option, flag, value));
    }

    public CommandLineException Mistake(string message) => new($"error: {message}\nSee '{command} --help' for usage.");

    public IEnumerable<string> ForParser()
    {
        for (var i = 0; i < _words.Count; i++)
        {
            var (option, text, value) = _words[i];
            // The parser would take the next argument for the value.
            if (option is ModeOption mode && _words.Skip(i + 1).Take(1).Any(next => next.Option is null)) value ??= mode.Modes[0];
            yield return value is null or "" ? text : $"{text}={value}";
            // The parser ignores an empty value after =, and would take the next word instead.
            if (value is "") yield return value;
        }
    }
}
