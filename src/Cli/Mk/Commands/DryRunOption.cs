using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>--dry-run=none|client|server</c>: nothing is sent, or the server checks the request and persists nothing.</summary>
public sealed class DryRunOption
{
    private readonly ModeOption _option =
        new("--dry-run", "none, client (do not send the object) or server (do not persist it)", "client", "server", "none")
        {
            HelpName = "WHERE",
        };

    public void AddTo(Command command) => command.Options.Add(_option);

    /// <summary>No request may be sent that changes anything.</summary>
    public bool IsClient(ParseResult arguments) => Way(arguments) == "client";

    /// <summary>Requests are sent, and must ask the server not to persist anything.</summary>
    public bool IsServer(ParseResult arguments) => Way(arguments) == "server";

    /// <summary>What is added to the query of a request that changes something; empty for nothing.</summary>
    public string Query(ParseResult arguments) => Way(arguments) == "server" ? "dryRun=All" : "";

    /// <summary>What is printed after an outcome.</summary>
    public string Suffix(ParseResult arguments) =>
        Way(arguments) switch { "server" => " (server dry run)", "client" => " (dry run)", _ => "" };

    private string Way(ParseResult arguments) => _option.Read(arguments) switch
    {
        null or "none" or "false" => "none",
        "client" or "true" => "client",
        "server" => "server",
        var other => throw new CommandException($"Invalid dry-run value ({other}). Must be \"none\", \"server\", or \"client\"."),
    };
}
