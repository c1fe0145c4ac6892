using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The option <c>-o</c> and its output formats. Without it, each verb has a format of its own.</summary>
public static class OutputOption
{
    private static readonly string[] Allowed = ["custom-columns", "custom-columns-file", "json", "jsonpath", "jsonpath-as-json",
        "jsonpath-file", "name", "wide", "yaml"];

    public static Option<string?> Create() =>
        new("--output", "-o")
        {
            Description = "output format: json|yaml|name|wide|jsonpath=…|jsonpath-file=…|custom-columns=…",
            HelpName = "FORMAT",
            CompletionSources = { Allowed },
            CustomParser = result => result.Tokens is [.., { Value: var text }]
                ? text.ToLowerInvariant() is ("json" or "yaml" or "name") and var lower ? lower : text
                : null,
        };

    /// <summary>Whether the output is the table that the server returns.</summary>
    public static bool IsTable(string? format) => format is null or "" or "wide";

    /// <summary>Checks a format before anything is changed.</summary>
    /// <param name="hasTables">Whether the error lists the formats of tables too.</param>
    /// <exception cref="CommandException">No such format, or its template is missing or malformed; in kubectl's words.</exception>
    public static void RequireKnown(string? format, bool hasTables = false)
    {
        if (string.IsNullOrEmpty(format)) return;
        var (name, argument) = Parts(format);
        if (!Allowed.Contains(name) || (format != name && name is "json" or "yaml" or "name" or "wide")) throw Unknown(format, hasTables);
        if (name.StartsWith("jsonpath", StringComparison.Ordinal)) _ = Template(name, argument);
        if (name.StartsWith("custom-columns", StringComparison.Ordinal)) _ = Columns(name, argument);
    }

    /// <summary>The object (or List) in a format other than a table.</summary>
    /// <exception cref="CommandException">Unknown format, or a template that does not fit; in kubectl's words.</exception>
    public static string Format(string format, JsonObject document, Func<JsonObject, ResourceType> typeOf, bool withHeader = true)
    {
        var (name, argument) = Parts(format);
        switch (name)
        {
            case "json": return PrettyJson.Format(document) + "\n";
            case "yaml": return PrettyJson.Yaml(document);
            case "name":
                return string.Concat(Items(document).Select(o => typeOf(o).Named((string?)o["metadata"]?["name"] ?? "<unknown>") + "\n"));
            case "custom-columns" or "custom-columns-file": return Columns(name, argument).Format(Items(document), withHeader);
            case "wide": throw Unknown(format, hasTables: false);
        }

        RequireKnown(format);
        try
        {
            return Template(name, argument).Render(PrettyJson.Sorted(document)!, asJson: name == "jsonpath-as-json");
        }
        catch (FormatException e)
        {
            throw new CommandException($"error executing jsonpath {GoText.Quote(argument)}: Error executing template: {e.Message}");
        }
    }

    /// <summary>Removes the managed fields if the format is JSON or YAML. Templates can still read them.</summary>
    public static JsonObject WithoutManagedFields(string? format, JsonObject item)
    {
        if (format is "json" or "yaml") (item["metadata"] as JsonObject)?.Remove("managedFields");
        return item;
    }

    public static IReadOnlyList<JsonObject> Items(JsonObject document) =>
        document["items"] is JsonArray items && document["metadata"]?["name"] is null ? [.. items.Select(i => i!.AsObject())] : [document];

    private static (string Name, string Argument) Parts(string format) =>
        format.IndexOf('=') is var equals and >= 0 ? (format[..equals], format[(equals + 1)..]) : (format, "");

    /// <summary>Also lists the templates of Go and kyaml, which are handed over to kubectl.</summary>
    private static CommandException Unknown(string format, bool hasTables)
    {
        var all = Allowed.Where(f => hasTables || f is not ("custom-columns" or "custom-columns-file" or "wide"))
            .Concat(["go-template", "go-template-file", "kyaml", "template", "templatefile"]).Order(StringComparer.Ordinal);
        return new($"unable to match a printer suitable for the output format \"{format}\", allowed formats are: {string.Join(',', all)}");
    }

    private static JsonPathTemplate Template(string name, string argument)
    {
        if (argument.Length == 0) throw new CommandException("template format specified but no template given");
        var text = name == "jsonpath-file" ? ReadFile(argument) : argument;
        try
        {
            return JsonPathTemplate.Parse(text);
        }
        catch (FormatException e)
        {
            throw new CommandException($"error parsing jsonpath {text}, {e.Message}");
        }
    }

    private static CustomColumns Columns(string name, string argument) =>
        argument.Length == 0 ? throw new CommandException("custom-columns format specified but no custom columns given")
        : name == "custom-columns" ? CustomColumns.Parse(argument)
        : CustomColumns.ParseFile(ReadFile(argument));

    private static string ReadFile(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (IOException e)
        {
            throw new CommandException($"error reading --template {path}, {e.Message}");
        }
    }
}
