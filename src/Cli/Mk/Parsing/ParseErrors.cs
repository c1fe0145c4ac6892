using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Numerics;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Words the parser's errors for users. The parser itself names the .NET type that a value does not fit.</summary>
internal static class ParseErrors
{
    /// <summary>A group without a subcommand lists its subcommands.</summary>
    public static string Describe(ParseResult parsed, ParseError error)
    {
        if (parsed.CommandResult.Command is { Subcommands.Count: > 0, Action: null } group)
            return $"one of {string.Join(", ", group.Subcommands.Where(c => !c.Hidden).Select(c => c.Name))} is required";
        var message = BadValue(error) ?? error.Message.TrimEnd('.');
        return message.Length > 0 ? char.ToLowerInvariant(message[0]) + message[1..] : message;
    }

    private static string? BadValue(ParseError error)
    {
        var (name, type) = (error.SymbolResult?.Parent as OptionResult ?? error.SymbolResult) switch
        {
            OptionResult { Option: var option } => ($"\"{option.Name}\" flag", option.ValueType),
            ArgumentResult { Argument: var argument } => (argument.Name, argument.ValueType),
            _ => ("", typeof(void)),
        };
        type = Nullable.GetUnderlyingType(type) ?? type.GetElementType() ?? type;
        if (!error.Message.Contains(type.ToString(), StringComparison.Ordinal)) return null;
        var value = string.Join(' ', error.SymbolResult?.Tokens.Select(token => token.Value) ?? []);
        return $"invalid argument \"{value}\" for {name}: {Problem(type, value)}";
    }

    public static string Problem(Type type, string value) => Type.GetTypeCode(type) switch
    {
        TypeCode.Boolean => "must be true or false",
        TypeCode.Double => "must be a number",
        TypeCode.Int32 or TypeCode.Int64 =>
            BigInteger.TryParse(value, CultureInfo.InvariantCulture, out _) ? "value out of range" : "must be a whole number",
        _ => "invalid syntax",
    };
}
