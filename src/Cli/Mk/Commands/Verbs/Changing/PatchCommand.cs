using System.CommandLine;
using System.Net;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary><c>mk patch TYPE NAME -p PATCH</c>.</summary>
internal sealed class PatchCommand
{
    private readonly ObjectChoice _choice = new("TYPE NAME... or TYPE/NAME...", ChosenBy.Files);
    private readonly WriteFlags _write = new("kubectl-patch");
    private readonly Option<string?> _patch = new("--patch", "-p") { Description = "the patch, in JSON or YAML", HelpName = "PATCH" };
    private readonly Option<string?> _file = new("--patch-file") { Description = "file that contains the patch", HelpName = "FILE" };
    private readonly Option<string?> _subresource = Subresource();
    private readonly Option<string> _type = new("--type")
    {
        Description = "type of the patch",
        DefaultValueFactory = _ => "strategic",
        CompletionSources = { PatchText.Types },
    };

    public static Command Build()
    {
        var patch = new PatchCommand();
        var command = new Command("patch", "Update fields of a resource") { patch._patch, patch._file, patch._type, patch._subresource };
        return patch._write.Verb(patch._choice.AddTo(command), patch.RunAsync);
    }

    public static Option<string?> Subresource() =>
        new("--subresource") { Description = "operate on this subresource of the object, such as status", HelpName = "NAME" };

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var text = (arguments.GetValue(_patch) ?? "", arguments.GetValue(_file) ?? "") switch
        {
            ("", "") => throw new CommandException("must specify --patch or --patch-file containing the contents of the patch"),
            (var inline, "") => inline,
            ("", var file) when Path.Exists(file) => await File.ReadAllTextAsync(file, cancellationToken),
            ("", var file) => throw new CommandException($"unable to read patch file: open {file}: no such file or directory"),
            _ => throw new CommandException("cannot specify --patch and --patch-file together"),
        };
        var patch = PatchText.Parse(arguments.GetValue(_type)!, text);
        var query = _choice.Query(arguments) with { Subresource = arguments.GetValue(_subresource) };
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        return await objects.ForEachAsync(ObjectReading.UnlessInFile,
            target => PatchAsync(session, arguments, target, patch, cancellationToken), "no objects passed to patch", cancellationToken);
    }

    private async Task PatchAsync(ApiSession session, ParseResult arguments, ChosenObject target, PatchText patch,
        CancellationToken cancellationToken)
    {
        var (type, before) = (target.Address.Type, target.Item);
        var path = target.Address.PathOf(arguments.GetValue(_subresource));
        JsonObject after;
        try
        {
            after = _write.DryRun.IsClient(arguments)
                ? patch.Apply(before, type)
                : await session.SendAsync(HttpMethod.Patch, $"{path}?{_write.Query(arguments)}", patch.Body, patch.MediaType,
                    cancellationToken);
        }
        catch (StatusException e) when (e.Code == (int)HttpStatusCode.UnsupportedMediaType)
        {
            throw new CommandException($"{patch.MediaType} is not supported by {PatchText.KindText(type)}: {e.Message}");
        }

        // The subresource scale is of a kind of its own.
        if ((string?)after["kind"] == "Scale") type = type with { Group = "autoscaling", Kind = "Scale" };
        await _write.PrintAsync(arguments, type, after, JsonNode.DeepEquals(before, after) ? "patched (no change)" : "patched");
    }
}
