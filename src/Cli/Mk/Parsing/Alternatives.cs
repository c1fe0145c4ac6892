using System.CommandLine;
using System.CommandLine.Parsing;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Options and arguments that contradict each other.</summary>
internal static class Alternatives
{
    /// <summary>Refuses a command line with more than one of them. A switch that is set to false does not count.</summary>
    public static Command AllowsOneOf(this Command command, params Symbol[] alternatives)
    {
        command.Validators.Add(result =>
        {
            if (alternatives.Where(symbol => IsGiven(result, symbol)).ToList() is [var first, var second, ..])
                result.AddError($"only one of {first.Name} and {second.Name} can be given");
        });
        return command;
    }

    private static bool IsGiven(CommandResult line, Symbol symbol) =>
        symbol is Argument argument ? line.GetResult(argument)?.Tokens.Count > 0 : IsOn(line.GetResult((Option)symbol));

    private static bool IsOn(OptionResult? result) => result switch
    {
        { Option: Option<bool>, Tokens: [{ Value: var text }] } => !bool.TryParse(text, out var isOn) || isOn,
        _ => result is { Implicit: false },
    };
}
