using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>The table of <c>-o custom-columns</c>.</summary>
internal sealed class CustomColumns
{
    private readonly List<(string Header, JsonPathExpression? Path)> _columns;

    private CustomColumns(IEnumerable<(string Header, string Path)> columns) =>
        _columns = [.. columns.Select(column => (column.Header, column.Path.Length > 0 ? RelaxedPath.Parse(column.Path) : null))];

    /// <summary>Reads <c>NAME:.metadata.name,NODE:.spec.nodeName</c>.</summary>
    /// <exception cref="CommandException">A column is malformed.</exception>
    public static CustomColumns Parse(string text) => new(text.Split(',').Select(column => column.Split(':', 2) is [var header, var path]
        ? (header, path)
        : throw new CommandException($"unexpected custom-columns spec: {column}, expected <header>:<json-path-expr>")));

    /// <summary>Reads two lines: the headers, and below them the paths.</summary>
    /// <exception cref="CommandException">The lines do not fit each other.</exception>
    public static CustomColumns ParseFile(string text)
    {
        var lines = text.Split('\n').Select(line => line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)).ToList();
        var (headers, paths) = (lines[0], lines.ElementAtOrDefault(1) ?? []);
        return headers.Length == paths.Length && headers.Length > 0
            ? new CustomColumns(headers.Zip(paths))
            : throw new CommandException($"number of headers ({headers.Length}) and field specifications ({paths.Length}) don't match");
    }

    public string Format(IEnumerable<JsonObject> items, bool withHeader) => TextTable.LikeKubectl([.. _columns.Select(c => c.Header)],
        items.Select(item => _columns.Select(column => Cell(column.Path, item)).ToArray()), withHeader);

    private static string Cell(JsonPathExpression? path, JsonObject item) =>
        path?.Select(item, item).Select(GoValue.Of).ToList() is [_, ..] values ? string.Join(',', values) : "<none>";
}
