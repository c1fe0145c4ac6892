using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Protobuf;

/// <summary>How objects of one kind, and lists of them, are sent in protobuf: see <see cref="ProtobufBody"/>. Immutable.</summary>
public sealed class ProtobufForm
{
    private const int Raw = 2;
    private const int Items = 2;

    private readonly string _apiVersion;
    private readonly string _kind;
    private readonly SchemaNode? _schema;

    /// <param name="schema">Null for the metadata alone.</param>
    private ProtobufForm(string apiVersion, string kind, SchemaNode? schema) => (_apiVersion, _kind, _schema) = (apiVersion, kind, schema);

    public static ProtobufForm Status { get; } = Of(SchemaRegistry.For<Status>());

    private static ProtobufForm PartialMetadata { get; } = new("meta.k8s.io/v1", "PartialObjectMetadata", null);

    /// <param name="schema">That of a built-in kind, unless only metadata is sent.</param>
    public static ProtobufForm Of(SchemaNode schema, ObjectForm form = ObjectForm.Full) =>
        form == ObjectForm.PartialMetadata ? PartialMetadata : new(schema.Kind!.ApiVersion, schema.Kind.Kind, schema);

    /// <summary>The object as a body of its own.</summary>
    public ReadOnlyMemory<byte> Encode(ReadOnlySpan<byte> json)
    {
        var output = new MessageBuffer();
        WriteObject(output, json);
        return output.Written;
    }

    /// <summary>Appends a watch event, without the length that precedes it in a stream.</summary>
    public void WriteEvent(MessageBuffer output, string type, ReadOnlySpan<byte> json)
    {
        output.Text(1, type);
        int extension = output.Begin(2);
        int raw = output.Begin(1);
        WriteObject(output, json);
        output.End(raw);
        output.End(extension);
    }

    /// <summary>Everything of a list up to its first item.</summary>
    /// <param name="itemBytes">The length of all that <see cref="WriteItem"/> writes for the list.</param>
    public ReadOnlyMemory<byte> ListHead(ListMeta metadata, long itemBytes)
    {
        var list = new MessageBuffer();
        ProtobufWriter.Write(list, 1, ApiJson.Serialize(metadata), SchemaRegistry.For<ListMeta>());
        var output = new MessageBuffer();
        WriteType(output, _kind + "List");
        output.Announce(Raw, list.Length + itemBytes);
        output.Append(list.Written.Span);
        return output.Written;
    }

    public void WriteItem(MessageBuffer output, ReadOnlySpan<byte> json) => Write(output, Items, json);

    private void WriteObject(MessageBuffer output, ReadOnlySpan<byte> json)
    {
        WriteType(output, _kind);
        Write(output, Raw, json);
    }

    private void WriteType(MessageBuffer output, string kind)
    {
        output.Append("k8s\0"u8);
        int type = output.Begin(1);
        output.Text(1, _apiVersion);
        output.Text(2, kind);
        output.End(type);
    }

    private void Write(MessageBuffer output, int number, ReadOnlySpan<byte> json)
    {
        if (_schema is not null)
        {
            ProtobufWriter.Write(output, number, json, _schema);
            return;
        }
        int start = output.Begin(number);
        ProtobufWriter.Write(output, 1, JsonMember.Metadata(json), SchemaRegistry.For<ObjectMeta>());
        output.End(start);
    }
}
