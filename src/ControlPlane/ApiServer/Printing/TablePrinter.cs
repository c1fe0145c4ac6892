using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.Printing;

/// <summary>
/// One column of a Table. Priority 0 is always shown, 1 only with <c>-o wide</c>. Format is <c>name</c> for the name column.
/// </summary>
public sealed record TableColumn(string Name, string Type = "string", string Format = "", int Priority = 0, string Description = "");

/// <summary>Prints objects of one kind as Table rows. Stateless and thread-safe.</summary>
public abstract class TablePrinter
{
    /// <summary>The columns Name and Created At, for kinds without columns of their own.</summary>
    public static TablePrinter NameAndAge { get; } = new NameAndAgePrinter();

    public abstract IReadOnlyList<TableColumn> Columns { get; }

    /// <summary>The printer for a list whose rows depend on each other.</summary>
    public virtual TablePrinter ForList(IEnumerable<StoredObject> items) => this;

    /// <summary>Writes one cell per column, in order.</summary>
    public abstract void Print(ReadOnlySpan<byte> json, TableCells cells);
}

/// <summary>A printer over the typed record.</summary>
public abstract class TablePrinter<T> : TablePrinter
{
    /// <summary>The members that the columns depend on; the record lacks all others. Null decodes the whole object.</summary>
    protected virtual JsonExcerpt? Excerpt => null;

    public sealed override void Print(ReadOnlySpan<byte> json, TableCells cells)
    {
        if (Excerpt is not null)
        {
            var excerpt = new ArrayBufferWriter<byte>(1024);
            Excerpt.Write(json, excerpt);
            json = excerpt.WrittenSpan;
        }

        Print(ApiJson.Deserialize<T>(json), cells);
    }

    protected abstract void Print(T obj, TableCells cells);
}

/// <summary>Receives the cells of one row.</summary>
public sealed class TableCells(Utf8JsonWriter writer, DateTimeOffset now)
{
    /// <summary>The time from which ages are computed; the same for all rows of a response.</summary>
    public DateTimeOffset Now { get; } = now;

    public void Add(string? value) => writer.WriteStringValue(value ?? "");

    public void Add(long value) => writer.WriteNumberValue(value);

    public void Add(bool value) => writer.WriteBooleanValue(value);

    /// <summary>A value as it is in the object; null for none.</summary>
    public void Add(JsonNode? value)
    {
        if (value is null)
            writer.WriteNullValue();
        else
            value.WriteTo(writer);
    }
}
