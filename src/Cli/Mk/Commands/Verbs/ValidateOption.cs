using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>--validate</c>: what the server does about unknown fields.</summary>
internal sealed class ValidateOption
{
    public ModeOption Option { get; } =
        new("--validate", "strict (the default), warn or ignore: what to do about unknown fields", "strict", "warn", "ignore");

    /// <exception cref="CommandException">The value is unknown.</exception>
    public bool IsOn(ParseResult arguments) => Directive(arguments) != "Ignore";

    public string Query(ParseResult arguments) => "fieldValidation=" + Directive(arguments);

    private string Directive(ParseResult arguments) => Option.Read(arguments) switch
    {
        "strict" or "true" or null => "Strict",
        "warn" => "Warn",
        "ignore" or "false" => "Ignore",
        var text => throw new CommandException(
            $"invalid - validate option \"{text}\"; must be one of: strict (or true), warn, ignore (or false)"),
    };
}
