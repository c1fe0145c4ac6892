using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>The columns of a definition: the name, and a value from each path.</summary>
public sealed class CustomResourceTable : TablePrinter
{
    private const int LongestRow = 16 * 1024;

    private static readonly CustomResourceColumnDefinition[] AgeOnly =
    [
        new() { Name = "Age", Type = "date", JsonPath = ".metadata.creationTimestamp", Description = "Time since the object was created." },
    ];

    private readonly (string Type, JsonPathExpression Path)[] _cells;

    /// <param name="columns">Null for the age.</param>
    public CustomResourceTable(IReadOnlyList<CustomResourceColumnDefinition>? columns)
    {
        columns ??= AgeOnly;
        _cells = [.. columns.Select(c => (c.Type, JsonPathExpression.Parse(c.JsonPath)))];
        Columns = [TableColumns.Name, .. columns.Select(Describe)];
    }

    public override IReadOnlyList<TableColumn> Columns { get; }

    public override void Print(ReadOnlySpan<byte> json, TableCells cells)
    {
        JsonNode obj = ObjectCodec.Parse(json);
        cells.Add((string?)obj["metadata"]?["name"]);
        long left = LongestRow + json.Length; // otherwise each column could repeat the whole object
        foreach (var (type, path) in _cells)
        {
            JsonNode? cell = left >= 0 && path.Select(obj, obj).FirstOrDefault() is { } value ? Cell(value, type, cells.Now) : null;
            left -= cell?.GetValueKind() == JsonValueKind.String ? ((string)cell!).Length : 0;
            cells.Add(cell);
        }
    }

    private static TableColumn Describe(CustomResourceColumnDefinition column) => new(
        column.Name, column.Type, column.Format ?? "", column.Priority ?? 0,
        column.Description is { Length: > 0 } text ? text : $"Custom resource definition column (in JSONPath format): {column.JsonPath}");

    /// <summary>Null where the value is not of the column's type.</summary>
    private static JsonNode? Cell(JsonNode value, string type, DateTimeOffset now)
    {
        JsonValueKind kind = value.GetValueKind();
        return type switch
        {
            "string" => JsonPathExpression.Text(value),
            "date" => kind == JsonValueKind.String ? Age((string)value!, now) : null,
            "integer" => kind == JsonValueKind.Number ? (long)(double)value : null,
            "number" => kind == JsonValueKind.Number ? value : null,
            _ => kind is JsonValueKind.True or JsonValueKind.False ? value : null,
        };
    }

    private static string Age(string text, DateTimeOffset now) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset then)
            ? Ages.Since(new Time(then), now)
            : "<invalid>";
}
