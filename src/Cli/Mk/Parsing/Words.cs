using System.CommandLine;
using System.CommandLine.Parsing;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>The arguments of a verb before and after <c>--</c>.</summary>
public sealed record Words(IReadOnlyList<string> Before, IReadOnlyList<string> After)
{
    public static Argument<string[]> Argument(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.ZeroOrMore };

    public static Words Of(ParseResult arguments, Argument<string[]> argument)
    {
        var all = arguments.GetValue(argument) ?? [];
        var after = arguments.Tokens.SkipWhile(t => t.Type != TokenType.DoubleDash).Count() - 1;
        var before = after < 0 ? all.Length : Math.Max(0, all.Length - after);
        return new Words(all[..before], all[before..]);
    }

    /// <summary>The one name a verb needs.</summary>
    /// <exception cref="CommandLineException">Another number of names was given; in kubectl's words.</exception>
    public string Name(ParseResult arguments) =>
        Before is [var name] ? name : throw Mistake(arguments, $"exactly one NAME is required, got {Before.Count}");

    /// <exception cref="CommandLineException">The option is absent; in kubectl's words.</exception>
    public static T Required<T>(ParseResult arguments, Option<T> option) =>
        arguments.GetResult(option) is not null && arguments.GetValue(option) is { } value
            ? value
            : throw new CommandException($"required flag(s) \"{option.Name.TrimStart('-')}\" not set");

    /// <summary>A mistake in the arguments, followed by a hint at the help.</summary>
    public static CommandLineException Mistake(ParseResult arguments, string message) =>
        new($"error: {message}\nSee '{$"mk {arguments.CommandResult.Command.FullName()}".TrimEnd()} -h' for help and examples");
}
