using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary>A patch that the user has written in JSON or YAML.</summary>
internal sealed record PatchText(string MediaType, JsonNode Body)
{
    public static readonly string[] Types = ["json", "merge", "strategic"];

    /// <exception cref="CommandException">The type is unknown, or the text is malformed.</exception>
    public static PatchText Parse(string type, string text)
    {
        var mediaType = type.ToLowerInvariant() switch
        {
            "json" => PatchMediaTypes.Json,
            "merge" => PatchMediaTypes.Merge,
            "strategic" or "" => PatchMediaTypes.StrategicMerge,
            _ => throw new CommandException($"--type must be one of [json merge strategic], not \"{type}\""),
        };
        try
        {
            // Like kubectl, reads what begins with a brace as JSON: as YAML, {"a":b} would be valid, and mean something else.
            var json = text.TrimStart().StartsWith('{') ? Encoding.UTF8.GetBytes(text) : YamlDocuments.ToJson(Encoding.UTF8.GetBytes(text));
            return new PatchText(mediaType, JsonTree.Parse(json) ?? throw new CommandException("the patch is empty"));
        }
        catch (Exception e) when (e is DecodeException or JsonException)
        {
            var reason = (e as JsonException ?? e.InnerException) is JsonException { LineNumber: { } line, BytePositionInLine: { } column }
                ? $"invalid JSON at line {line + 1}, column {column + 1}"
                : e.Message;
            throw new CommandException($"unable to parse \"{text}\": {reason}");
        }
    }

    /// <summary>Returns a patched copy without asking the server.</summary>
    /// <exception cref="CommandException">The patch does not fit the object.</exception>
    public JsonObject Apply(JsonObject item, ResourceType type)
    {
        try
        {
            return MediaType switch
            {
                PatchMediaTypes.Json => JsonPatch.Apply(item, Body),
                PatchMediaTypes.Merge => MergePatch.Apply(item, Body),
                _ => StrategicMergePatch.Apply(item, Body, type.Schema ?? throw new CommandException(
                    $"strategic merge patch is not supported for {KindText(type)} locally, try --type merge")),
            };
        }
        catch (PatchException e)
        {
            throw new CommandException(e.Message);
        }
    }

    public static string KindText(ResourceType type) => $"{type.Group}/{type.Version}, Kind={type.Kind}";
}
