using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources.Reading;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>Objects from <c>-f</c>: files, folders, patterns, URLs or <c>-</c>. Lists are taken apart, and the order is kept.</summary>
public static class Manifests
{
    /// <summary>What messages call standard input.</summary>
    public const string StandardInput = "STDIN";

    /// <summary>Goes on as kubectl does: after a malformed document with the next file, and after a bad object with the next object.
    /// </summary>
    /// <param name="files">The result of <see cref="ManifestSources.Expand"/>.</param>
    /// <param name="validates">Whether an object without a kind counts as a malformed document.</param>
    /// <param name="failed">Gets each problem.</param>
    public static IEnumerable<(string File, JsonObject Object)> ReadFiles(IReadOnlyList<string> files, bool validates,
        Action<CommandException> failed) => files.SelectMany(source => ReadOne(source, validates, failed));

    private static IEnumerable<(string, JsonObject)> ReadOne(string source, bool validates, Action<CommandException> failed)
    {
        var file = source == ManifestSources.StandardInput ? StandardInput : source;
        var (items, failure) = Items(source, file, validates);
        foreach (var item in items)
        {
            if (ManifestObjects.Undecodable(item) is { } problem) failed(new CommandException($"unable to decode \"{file}\": {problem}"));
            else yield return (file, item!.AsObject());
        }

        if (failure is not null) failed(failure);
    }

    /// <summary>The items of a file up to its first malformed document, and the error for that one.</summary>
    private static (List<JsonNode?> Items, CommandException? Failure) Items(string source, string file, bool validates)
    {
        List<JsonNode?> items = [];
        try
        {
            var text = ManifestSources.ReadText(source);
            foreach (var document in ManifestDocuments.Read(text, warning => Console.Error.WriteLine($"Warning: {file}: {warning}")))
            {
                List<JsonNode?> found = [.. ManifestObjects.Flatten(document)];
                if (validates && found.Select(ManifestObjects.Invalid).FirstOrDefault(p => p is not null) is { } problem)
                {
                    return (items, new CommandException($"error validating \"{file}\": error validating data: {problem}; "
                        + "if you choose to ignore these errors, turn validation off with --validate=false"));
                }

                items.AddRange(found);
            }

            return (items, null);
        }
        catch (Exception e) when (e is DecodeException or CommandException)
        {
            return (items, e as CommandException ?? new CommandException($"error parsing {file}: {e.Message}"));
        }
    }
}
