using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>The columns of a definition: the name, and a value from each path.</summary>
public sealed class CustomResourceTable : TablePrinter
{
    private const int LongestRow = 16 * 1024;

    /// <summary>The values that the paths of a row may visit, for each byte of its object.</summary>
    private const int VisitsPerByte = 8;

    private static readonly CustomResourceColumnDefinition[] AgeOnly =
    [
        new() { Name = "Age", Type = "date", JsonPath = ".metadata.creationTimestamp", Description = "Time since the object was created." },
    ];

    private readonly (string Type, ColumnPath Path)[] _cells;

    /// <param name="columns">Null for the age. As in Kubernetes, the first one whose path is malformed ends the table.</param>
    public CustomResourceTable(IReadOnlyList<CustomResourceColumnDefinition>? columns)
    {
        columns ??= AgeOnly;
        _cells = [.. columns.Select(c => (c.Type, Path: ColumnPath.TryParse(c.JsonPath)!)).TakeWhile(c => c.Path is not null)];
        Columns = [TableColumns.Name, .. columns.Take(_cells.Length).Select(Describe)];
    }

    public override IReadOnlyList<TableColumn> Columns { get; }

    public override void Print(ReadOnlySpan<byte> json, TableCells cells)
    {
        JsonNode obj = ObjectJson.Parse(json);
        cells.Add((string?)obj["metadata"]?["name"]);
        long left = LongestRow + json.Length; // otherwise each column could repeat the whole object
        var budget = new ColumnPath.Budget(VisitsPerByte * (long)json.Length + LongestRow);
        foreach (var (type, path) in _cells)
        {
            JsonNode? cell = left >= 0 && path.Select(obj, budget) is [var value, ..] ? Cell(value, type, cells.Now) : null;
            left -= cell?.GetValueKind() == JsonValueKind.String ? ((string)cell!).Length : 0;
            cells.Add(cell);
        }
    }

    private static TableColumn Describe(CustomResourceColumnDefinition column) => new(
        column.Name, column.Type, column.Format ?? "", column.Priority ?? 0,
        column.Description is { Length: > 0 } text ? text : $"Custom resource definition column (in JSONPath format): {column.JsonPath}");

    /// <summary>Null where the value is not of the column's type.</summary>
    private static JsonNode? Cell(JsonNode? value, string type, DateTimeOffset now)
    {
        if (value is null)
            return type == "string" ? "<no value>" : null;
        JsonValueKind kind = value.GetValueKind();
        return type switch
        {
            "string" => GoText.Plain(value),
            "date" => kind == JsonValueKind.String ? Age((string)value!, now) : null,
            "integer" => kind == JsonValueKind.Number ? Whole(value.ToJsonString()) : null,
            "number" => kind == JsonValueKind.Number ? value : null,
            _ => kind is JsonValueKind.True or JsonValueKind.False ? value : null,
        };
    }

    private static long Whole(string text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long whole) ? whole : (long)double.Parse(text, CultureInfo.InvariantCulture);

    private static string Age(string text, DateTimeOffset now) =>
        text is "" or "null" ? "<unknown>"
            : ValueFormats.Fits(text, "date-time") ? Ages.Since(new Time(DateTimeOffset.Parse(text, CultureInfo.InvariantCulture)), now)
            : "<invalid>";
}
