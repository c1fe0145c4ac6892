using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary><c>mk edit</c>: opens objects in an editor, and sends the changes as patches. Invalid changes reopen the editor. If the command
/// fails, the file with the changes is kept.</summary>
internal sealed class EditCommand
{
    private readonly ObjectChoice _choice = new("TYPE NAME... or TYPE/NAME...", ChosenBy.Files) { TypeMeansAll = true };
    private readonly Option<string> _manager = WriteFlags.FieldManager("kubectl-edit");
    private readonly Option<string?> _subresource = PatchCommand.Subresource();
    private readonly Option<string?> _output = new("--output", "-o")
    {
        Description = "format of the file, and of the result",
        CompletionSources = { "json", "yaml" },
    };

    public static Command Build()
    {
        var edit = new EditCommand();
        var command = new Command("edit", "Edit a resource on the server with $KUBE_EDITOR, $EDITOR or vi")
        {
            edit._output, edit._subresource, edit._manager,
        };
        return new Connection().Verb(edit._choice.AddTo(command), edit.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var format = arguments.GetValue(_output) ?? "yaml";
        if (format is not ("json" or "yaml"))
            throw new CommandException(
                $"unable to match a printer suitable for the output format \"{format}\", allowed formats are: json,yaml");
        var query = _choice.Query(arguments) with { Subresource = arguments.GetValue(_subresource) };
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        var originals = await objects.ReadAsync(ObjectReading.Live, cancellationToken)
            .Select(chosen => new Original(chosen.Address, WithoutManagedFields(chosen.Item))).ToListAsync(cancellationToken);
        if (objects.Failures.Count > 0) return await objects.Failures.ReportAsync();
        if (originals.Count == 0) throw new CommandException("edit cancelled, no objects found");
        var file = new EditedFile(format);
        var isDone = false;
        try
        {
            await EditAsync(session, arguments, originals, file, cancellationToken);
            isDone = true;
            return 0;
        }
        finally
        {
            if (isDone || !file.HasChanges) File.Delete(file.Path);
            else await Console.Error.WriteLineAsync($"A copy of your changes has been stored to \"{file.Path}\"", CancellationToken.None);
        }
    }

    private async Task EditAsync(ApiSession session, ParseResult arguments, List<Original> originals, EditedFile file,
        CancellationToken cancellationToken)
    {
        var shown = originals is [var one] ? one.Item : ObjectLists.Of(originals.Select(o => o.Item.DeepClone().AsObject()));
        var first = arguments.GetValue(_output) == "json" ? PrettyJson.Format(shown) + "\n" : PrettyJson.Yaml(shown);
        var text = first;
        List<string> problems = [];
        do
        {
            var saved = await file.EditAsync(text, problems, cancellationToken);
            if (problems.Count > 0 && saved == text) throw new CommandException("Edit cancelled, no valid changes were saved.");
            text = saved;
            var isEmpty = text.Split('\n').All(line => line.Trim() is "" or ['#', ..]);
            if (text == first || isEmpty)
            {
                await Console.Error.WriteLineAsync(isEmpty ? "Edit cancelled, saved file was empty." : "Edit cancelled, no changes made.",
                    CancellationToken.None);
                return;
            }

            problems = await SaveAsync(session, arguments, originals, text, cancellationToken);
        }
        while (problems.Count > 0);
    }

    /// <returns>The problems that the user can correct in the editor.</returns>
    private async Task<List<string>> SaveAsync(ApiSession session, ParseResult arguments, List<Original> originals, string text,
        CancellationToken cancellationToken)
    {
        List<JsonNode?> edited;
        try
        {
            edited = [.. YamlDocuments.Parse(text).SelectMany(
                d => d is JsonObject o && $"{o["kind"]}" == "List" && o["items"] is JsonArray items ? [.. items] : new JsonNode?[] { d })];
        }
        catch (DecodeException e)
        {
            return [$"The edited file had a syntax error: {e.Message}"];
        }

        if (edited.Exists(e => e is not JsonObject o || o["metadata"] is not JsonObject))
            return ["The edited file had a syntax error: expected objects with apiVersion, kind and metadata"];
        var changes = edited.Select(e => (Edited: e!.AsObject(), Original: originals.Find(o => Identity(o.Item) == Identity(e))
            ?? throw new CommandException("At least one of apiVersion, kind and name was changed"))).ToList();
        List<string> problems = [];
        foreach (var (item, original) in changes)
        {
            if (await PatchAsync(session, arguments, original, item, cancellationToken) is { } problem) problems.Add(problem);
        }

        return problems;
    }

    /// <returns>Why the server has found the change invalid, if it has.</returns>
    private async Task<string?> PatchAsync(ApiSession session, ParseResult arguments, Original original, JsonObject edited,
        CancellationToken cancellationToken)
    {
        var (address, before) = original;
        var schema = (string?)before["kind"] == address.Type.Kind ? address.Type.Schema : null;
        var patch = JsonNode.DeepEquals(before, edited) ? [] : ThreeWayPatch.Between(before, edited, before, schema);
        var path = address.PathOf(arguments.GetValue(_subresource))
            + $"?fieldManager={Uri.EscapeDataString(arguments.GetValue(_manager)!)}&fieldValidation=Strict";
        var name = $"{address.Type.GroupResource} \"{address.Name}\"";
        try
        {
            var after = patch.Count == 0 ? before : await session.SendAsync(HttpMethod.Patch, path, patch,
                schema is null ? PatchMediaTypes.Merge : PatchMediaTypes.StrategicMerge, cancellationToken);
            await Console.Out.WriteAsync(arguments.GetValue(_output) is { } format
                ? OutputOption.Format(format, WithoutManagedFields(after), _ => address.Type)
                : $"{address.Display} {(patch.Count == 0 ? "skipped" : "edited")}\n", CancellationToken.None);
            return null;
        }
        catch (StatusException e) when (e.IsInvalid || e.IsBadRequest || e.IsUnclassified)
        {
            await Console.Error.WriteLineAsync($"error: {name} is invalid", CancellationToken.None);
            var causes = e.Status.Details?.Causes is [_, ..] all ? all.Select(c => $"{c.Field}: {c.Message}") : [e.Message];
            return $"{name} was not valid:{string.Concat(causes.Select(cause => "\n* " + cause))}";
        }
        catch (StatusException e)
        {
            throw new CommandException(
                e.IsNotFound ? $"{name} could not be found on the server" : $"{name} could not be patched: {e.Message}");
        }
    }

    private static string Identity(JsonNode item) =>
        $"{item["apiVersion"]} {item["kind"]} {item["metadata"]!["namespace"]} {item["metadata"]!["name"]}";

    private static JsonObject WithoutManagedFields(JsonObject item)
    {
        (item["metadata"] as JsonObject)?.Remove("managedFields");
        return item;
    }

    private sealed record Original(ObjectAddress Address, JsonObject Item);
}
