using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary>A short form of <c>mk create</c>: builds one object from options, and creates or only prints it.</summary>
public static class Generator
{
    /// <param name="refusal">What kubectl says before the server's refusal; null where it says nothing.</param>
    public static Command Of(Command command, Argument<string[]> words, Func<ParseResult, Words, JsonObject> build, string? refusal,
        params ReadOnlySpan<string> aliases) =>
        Of(command, words, (_, arguments, given, _) => Task.FromResult(build(arguments, given)), refusal, aliases);

    /// <summary>For an object that is built from others in the cluster.</summary>
    public static Command Of(Command command, Argument<string[]> words,
        Func<ApiSession, ParseResult, Words, CancellationToken, Task<JsonObject>> build, string? refusal,
            params ReadOnlySpan<string> aliases)
    {
        foreach (var alias in aliases) command.Aliases.Add(alias);
        command.Arguments.Add(words);
        var write = new WriteFlags("kubectl-create");
        return write.Verb(command, async (session, arguments, cancellation) =>
        {
            var item = await build(session, arguments, Words.Of(arguments, words), cancellation);
            var type = BuiltInResources.ForKind((string)item["apiVersion"]!, (string)item["kind"]!)!;
            if (session.NamespaceIsNamed && type.Namespaced) item["metadata"]!["namespace"] = session.Namespace;
            if (type.Namespaced && !write.DryRun.IsClient(arguments)) ObjectAddress.RequireValidNamespace(session.Namespace);
            ZeroValues.Normalize(item, type.Schema!);
            try
            {
                var path = $"{type.Path(session.Namespace)}?{write.Query(arguments)}&fieldValidation=Strict";
                if (!write.DryRun.IsClient(arguments)) item = await session.SendAsync(HttpMethod.Post, path, item, null, cancellation);
            }
            catch (StatusException e) when (refusal is not null)
            {
                throw new CommandException($"failed to create {refusal} {e.Status.Message}");
            }

            await write.PrintAsync(arguments, type, item, "created" + write.DryRun.Suffix(arguments));
            return 0;
        });
    }

    /// <summary>For the kinds of which kubectl refuses an empty name itself.</summary>
    public static string RequiredName(ParseResult arguments, Words words) =>
        words.Name(arguments) is [_, ..] name ? name : throw new CommandException("name must be specified");

    public static JsonArray List(IEnumerable<string> values) => new([.. values.Select(v => (JsonNode)v)]);

    public static JsonObject Object(string apiVersion, string kind, string name) =>
        new() { ["apiVersion"] = apiVersion, ["kind"] = kind, ["metadata"] = new JsonObject { ["name"] = name } };

    /// <summary>One container named after its image, as kubectl names it.</summary>
    public static JsonObject Container(string name, string image, IReadOnlyList<string> command, int? port = null)
    {
        var container = new JsonObject { ["name"] = name, ["image"] = image, ["resources"] = new JsonObject() };
        if (command.Count > 0) container["command"] = List(command);
        if (port is { } number) container["ports"] = new JsonArray(new JsonObject { ["containerPort"] = number });
        return container;
    }
}
