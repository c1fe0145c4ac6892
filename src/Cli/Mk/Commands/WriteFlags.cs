using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The flags of a verb that writes objects and prints them: <c>-o</c>, <c>--dry-run</c> and <c>--field-manager</c>.</summary>
internal sealed class WriteFlags(string defaultManager)
{
    private readonly Option<string?> _output = OutputOption.Create();
    private readonly Option<string> _manager = FieldManager(defaultManager);
    private int _printed;

    public DryRunOption DryRun { get; } = new();

    public static Option<string> FieldManager(string defaultManager) => new("--field-manager")
    {
        Description = "name of the manager used to track field ownership",
        HelpName = "NAME",
        DefaultValueFactory = _ => defaultManager,
    };

    /// <summary>Makes a verb with these flags. They are checked before <paramref name="act"/> can change anything.</summary>
    public Command Verb(Command command, Func<ApiSession, ParseResult, CancellationToken, Task<int>> act)
    {
        command.Options.Add(_output);
        command.Options.Add(_manager);
        DryRun.AddTo(command);
        return new Connection().Verb(command, (session, arguments, cancellation) =>
        {
            OutputOption.RequireKnown(arguments.GetValue(_output));
            _ = DryRun.IsClient(arguments);
            return act(session, arguments, cancellation);
        });
    }

    /// <returns>The object as the server has created it, or as it would be sent in a dry run on the client.</returns>
    public async Task<JsonObject> CreateAsync(ApiSession session, ParseResult arguments, ResourceType type, JsonObject item,
        CancellationToken cancellationToken)
    {
        if (session.NamespaceIsNamed) item["metadata"]!["namespace"] = session.Namespace;
        return DryRun.IsClient(arguments)
            ? item
            : await session.SendAsync(HttpMethod.Post, $"{type.Path(session.Namespace)}?{Query(arguments)}", item, null, cancellationToken);
    }

    public string Query(ParseResult arguments) =>
        $"fieldManager={Uri.EscapeDataString(arguments.GetValue(_manager)!)}&{DryRun.Query(arguments)}".TrimEnd('&');

    /// <param name="outcome">Follows the name of the object, unless an output format is chosen.</param>
    public async Task PrintAsync(ParseResult arguments, ResourceType type, JsonObject item, string outcome)
    {
        var format = arguments.GetValue(_output);
        if (format is "json" or "yaml") (item["metadata"] as JsonObject)?.Remove("managedFields");
        if (_printed++ > 0 && format == "yaml") await Console.Out.WriteLineAsync("---");
        await Console.Out.WriteAsync(OutputOption.IsTable(format)
            ? $"{type.Named((string?)item["metadata"]?["name"] ?? "")} {outcome}\n"
            : OutputOption.Format(format!, item, _ => type));
    }
}
