using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Commands.Verbs.Changing;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>--overrides</c>: a patch for the object that a verb has built from its other flags.</summary>
internal sealed class Overrides
{
    private readonly Option<string?> _patch = new("--overrides") { Description = "patch for the generated object", HelpName = "JSON" };
    private readonly Option<string> _type =
        new Option<string>("--override-type") { Description = "type of that patch", DefaultValueFactory = _ => "merge" }
            .AcceptOnlyFromAmong(PatchText.Types);

    public Command AddTo(Command command)
    {
        command.Options.Add(_patch);
        command.Options.Add(_type);
        return command;
    }

    public JsonObject Apply(ParseResult arguments, JsonObject item, ResourceType type)
    {
        if (arguments.GetValue(_patch) is not { Length: > 0 } text) return item;
        var patched = PatchText.Parse(arguments.GetValue(_type)!, text).Apply(item, type);
        return patched["metadata"] is JsonObject metadata
            && metadata["name"]?.GetValueKind() is null or System.Text.Json.JsonValueKind.String
            ? patched
            : throw new CommandException("--overrides must leave the object with valid metadata");
    }
}
