using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The flags of a verb that writes objects and prints them: <c>-o</c>, <c>--dry-run</c> and <c>--field-manager</c>.</summary>
/// <param name="defaultManager">Null for a verb without <c>--field-manager</c>.</param>
internal sealed class WriteFlags(string? defaultManager)
{
    /// <summary>The query of a write whose manager cannot be chosen. Like all others it is kubectl's, so that the programs can be mixed.
    /// </summary>
    public const string UsualManager = "fieldManager=kubectl";

    private readonly Option<string?> _output = OutputOption.Create();
    private readonly Option<string> _manager = FieldManager(defaultManager ?? "");
    private int _printed;

    public DryRunOption DryRun { get; } = new();

    public bool HasDryRun { get; init; } = true;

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
        if (defaultManager is not null) command.Options.Add(_manager);
        if (HasDryRun) DryRun.AddTo(command);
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

    public string Query(ParseResult arguments)
    {
        var manager = arguments.GetValue(_manager) is { Length: > 0 } name ? ApiPath.Parameter("fieldManager", name) : UsualManager;
        return $"{manager}&{DryRun.Query(arguments)}".TrimEnd('&');
    }

    public string? Format(ParseResult arguments) => arguments.GetValue(_output);

    public bool HasFormat(ParseResult arguments) => !string.IsNullOrEmpty(Format(arguments));

    /// <param name="outcome">Follows the name of the object, unless an output format is chosen.</param>
    public async Task PrintAsync(ParseResult arguments, ResourceType type, JsonObject item, string outcome)
    {
        var format = arguments.GetValue(_output);
        if (_printed++ > 0 && format == "yaml") await Console.Out.WriteLineAsync("---");
        await Console.Out.WriteAsync(OutputOption.IsTable(format)
            ? $"{type.Named((string?)item["metadata"]?["name"] ?? "<unknown>")} {outcome}\n"
            : OutputOption.Format(format!, OutputOption.WithoutManagedFields(format, item), _ => type));
    }
}
