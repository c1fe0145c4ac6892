using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Commands.Verbs.Changing;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>--overrides</c>: a patch for the object that a verb has built from its other flags.</summary>
internal sealed class Overrides
{
    private readonly Option<string?> _patch = new("--overrides") { Description = "patch for the generated object", HelpName = "JSON" };
    private readonly Option<string> _type = new("--override-type")
    {
        Description = "type of that patch",
        DefaultValueFactory = _ => "merge",
        CompletionSources = { PatchText.Types },
    };

    public Command AddTo(Command command)
    {
        command.Options.Add(_patch);
        command.Options.Add(_type);
        return command;
    }

    public JsonObject Apply(ParseResult arguments, JsonObject item, ResourceType type)
    {
        if (arguments.GetValue(_patch) is not { Length: > 0 } text) return item;
        var kind = arguments.GetValue(_type) is [_, ..] given ? given : "merge";
        if (!PatchText.Types.Contains(kind)) throw new CommandException($"invalid override type: {kind}");
        try
        {
            var (patched, problems) = StrictDecoder.Decode(PatchText.Parse(kind, text).Apply(item, type), type.Schema!);
            foreach (var problem in problems) Console.Error.WriteLine($"Warning: {problem}");
            ZeroValues.Normalize(patched, type.Schema!);
            patched["metadata"] ??= new JsonObject();
            return patched;
        }
        catch (DecodeException e)
        {
            throw new CommandException($"invalid --overrides: {e.Message}");
        }
    }
}
