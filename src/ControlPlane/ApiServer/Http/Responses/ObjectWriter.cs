using System.Buffers;
using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;

namespace MiniKube.ControlPlane.ApiServer.Http.Responses;

/// <summary>How much of the object a Table row contains.</summary>
public enum IncludeObject
{
    Metadata,
    None,
    Object,
}

/// <summary>Writes objects into a buffer, in the negotiated form. One per request; not thread-safe.</summary>
/// <param name="printer">For a subresource that has a kind of its own.</param>
public sealed class ObjectWriter(ResourceDescriptor resource, ResponseFormat format, IncludeObject include, TimeProvider time,
    TablePrinter? printer = null)
{
    private const int LargeBytes = 64 * 1024;

    private TablePrinter Printer => printer ?? resource.Printer;

    public static ReadOnlySpan<byte> ListEnd => "]}"u8;

    /// <summary>
    /// One object as a body of its own, or inside a watch event. <paramref name="withColumns"/>: a Table names its columns.
    /// </summary>
    public void WriteObject(IBufferWriter<byte> output, ReadOnlySpan<byte> json, bool withColumns = true)
    {
        switch (format.Form)
        {
            case ObjectForm.Full:
                output.Write(json);
                break;
            case ObjectForm.PartialMetadata:
                WritePartial(output, json);
                break;
            default:
                output.Write(Head(JsonMember.Text(JsonMember.Metadata(json), "resourceVersion"u8), null, null, withColumns));
                WriteRow(output, json.ToArray());
                output.Write(ListEnd);
                break;
        }
    }

    /// <summary>Writes a bookmark as a Table with one empty row. Clients read the annotations from the object of that row.</summary>
    public void WriteBookmarkTable(IBufferWriter<byte> output, byte[] json, bool withColumns)
    {
        output.Write(Head(JsonMember.Text(JsonMember.Metadata(json), "resourceVersion"u8), null, null, withColumns));
        output.Write("{\"cells\":["u8);
        for (int i = 0; i < Printer.Columns.Count; i++)
            output.Write(i == 0 ? "\"\""u8 : ",\"\""u8);
        output.Write("],\"object\":"u8);
        WriteRowObject(output, json);
        output.Write("}"u8);
        output.Write(ListEnd);
    }

    /// <summary>A list: <c>PodList</c>, <c>Table</c> or <c>PartialObjectMetadataList</c>.</summary>
    public void WriteList(IBufferWriter<byte> output, IReadOnlyList<StoredObject> items, long revision, string? continues, long? remaining)
    {
        output.Write(ListHead(revision, continues, remaining));
        for (int i = 0; i < items.Count; i++)
            WriteItem(output, items[i].Json, i == 0);
        output.Write(ListEnd);
    }

    /// <summary>Everything of a list up to its first item.</summary>
    public byte[] ListHead(long revision, string? continues, long? remaining) =>
        Head(revision.ToString(System.Globalization.CultureInfo.InvariantCulture), continues, remaining, true);

    /// <summary>An object as an element of a list, or a row of a Table.</summary>
    public void WriteItem(IBufferWriter<byte> output, byte[] json, bool isFirst)
    {
        if (!isFirst)
            output.Write(","u8);
        if (format.Form == ObjectForm.Full)
            output.Write(json);
        else if (format.Form == ObjectForm.PartialMetadata)
            WritePartial(output, json);
        else
            WriteRow(output, json);
    }

    private byte[] Head(string version, string? continues, long? remaining, bool withColumns)
    {
        var buffer = new ArrayBufferWriter<byte>(256);
        using (var writer = new Utf8JsonWriter(buffer, JsonText.Compact))
        {
            writer.WriteStartObject();
            writer.WriteString("kind"u8,
                format.Form switch
                {
                    ObjectForm.Table => "Table",
                    ObjectForm.PartialMetadata => "PartialObjectMetadataList",
                    _ => resource.Type.ListKind
                });
            writer.WriteString("apiVersion"u8, format.Form == ObjectForm.Full ? resource.GroupVersion : format.MetaVersion);
            writer.WritePropertyName("metadata"u8);
            // Kubernetes always writes this member in a list of custom resources.
            bool hasToken = resource.IsCustom && format.Form == ObjectForm.Full;
            WriteListMetadata(writer, version, continues ?? (hasToken ? "" : null), remaining);
            if (format.Form == ObjectForm.Table)
                WriteColumns(writer, withColumns);
        }
        buffer.Write(format.Form == ObjectForm.Table ? ",\"rows\":["u8 : ",\"items\":["u8);
        return buffer.WrittenSpan.ToArray();
    }

    private void WritePartial(IBufferWriter<byte> output, ReadOnlySpan<byte> json)
    {
        output.Write("{\"kind\":\"PartialObjectMetadata\",\"apiVersion\":\"meta.k8s.io/"u8);
        output.Write(format.IsBeta ? "v1beta1"u8 : "v1"u8);
        output.Write("\",\"metadata\":"u8);
        output.Write(JsonExcerpt.Metadata(json));
        output.Write("}"u8);
    }

    private static void WriteListMetadata(Utf8JsonWriter writer, string version, string? continues, long? remaining)
    {
        writer.WriteStartObject();
        writer.WriteString("resourceVersion"u8, version);
        if (continues is not null)
            writer.WriteString("continue"u8, continues);
        if (remaining is not null)
            writer.WriteNumber("remainingItemCount"u8, remaining.Value);
        writer.WriteEndObject();
    }

    private void WriteColumns(Utf8JsonWriter writer, bool withColumns)
    {
        if (!withColumns)
        {
            writer.WriteNull("columnDefinitions"u8);
            return;
        }
        writer.WriteStartArray("columnDefinitions"u8);
        foreach (TableColumn column in Printer.Columns)
        {
            writer.WriteStartObject();
            writer.WriteString("name"u8, column.Name);
            writer.WriteString("type"u8, column.Type);
            writer.WriteString("format"u8, column.Format);
            writer.WriteString("description"u8, column.Description);
            writer.WriteNumber("priority"u8, column.Priority);
            writer.WriteEndObject();
        }
        writer.WriteEndArray();
    }

    private void WriteRow(IBufferWriter<byte> output, byte[] json)
    {
        using var cells = JsonBuffer.Rent();
        cells.Writer.WriteStartArray();
        if (json.Length > LargeBytes)
            LongWork.Printing.InTurn(LongWork.NamespaceOf(json), () => Print(cells.Writer, json));
        else
            Print(cells.Writer, json);
        cells.Writer.WriteEndArray();
        output.Write("{\"cells\":"u8);
        output.Write(cells.Written);
        output.Write(",\"object\":"u8);
        if (include == IncludeObject.None)
            output.Write("null"u8);
        else
            WriteRowObject(output, json);
        output.Write("}"u8);
    }

    /// <summary>An object that its printer cannot read still gets a row, with its name.</summary>
    private void Print(Utf8JsonWriter writer, ReadOnlySpan<byte> json)
    {
        var cells = new TableCells(writer, time.GetUtcNow());
        try
        {
            Printer.Print(json, cells);
        }
        catch (JsonException)
        {
            // Printers read the whole object before they write a cell.
            cells.Add(JsonMember.Text(JsonMember.Metadata(json), "name"u8));
            for (int i = 1; i < Printer.Columns.Count; i++)
                cells.Add("<unreadable>");
        }
    }

    private void WriteRowObject(IBufferWriter<byte> output, byte[] json)
    {
        if (include == IncludeObject.Object)
            output.Write(json);
        else
            WritePartial(output, json);
    }
}
