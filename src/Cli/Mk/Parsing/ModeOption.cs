using System.CommandLine;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>A flag such as <c>--dry-run</c> or <c>--cascade</c>: it takes one of a few words or a truth value, and can stand alone.
/// </summary>
internal sealed class ModeOption : Option<string?>
{
    /// <param name="modes">The first one is the value of the flag alone.</param>
    public ModeOption(string name, string description, params string[] modes)
        : base(name)
    {
        (Description, Modes, Arity) = (description, modes, ArgumentArity.ZeroOrOne);
        CompletionSources.Add(modes);
    }

    public IReadOnlyList<string> Modes { get; }

    /// <summary>Whether this word after the flag is its value. Unlike in kubectl, <c>--cascade orphan</c> works without <c>=</c>.
    /// </summary>
    public bool Takes(string word) => Modes.Contains(word) || word is "true" or "false";

    /// <summary>Null without the flag. All forms of truth values become <c>true</c> or <c>false</c>.</summary>
    public string? Read(ParseResult result) => result.GetValue(this) is { } value ? GoValues.Truth(value) ?? value
        : result.GetResult(this) is null ? null : Modes[0];
}
