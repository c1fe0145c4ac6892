using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text.Json;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Protobuf;

/// <summary>How objects of one kind, and lists of them, are sent in protobuf: see <see cref="ProtobufBody"/>. Immutable.</summary>
public sealed class ProtobufForm
{
    /// <summary>The number of the object in its envelope, and also that of the items of a list.</summary>
    private const int Raw = 2;

    private static readonly ConditionalWeakTable<SchemaNode, ProtobufForm> Known = new();
    private static readonly ProtobufType Metadata = new(SchemaRegistry.For<ObjectMeta>());

    private readonly string _apiVersion;
    private readonly string _kind;
    private readonly ProtobufType? _type;

    /// <summary>The bytes of a body before its object.</summary>
    private readonly byte[] _head;

    /// <param name="type">Null for the metadata alone.</param>
    private ProtobufForm(string apiVersion, string kind, ProtobufType? type)
    {
        (_apiVersion, _kind, _type) = (apiVersion, kind, type);
        var head = new MessageBuffer();
        WriteType(head, kind);
        _head = head.ToArray();
    }

    public static ProtobufForm Status { get; } = Of(SchemaRegistry.For<Status>());

    public static ProtobufForm DeleteOptions { get; } = new("v1", nameof(DeleteOptions), new(SchemaRegistry.For<DeleteOptions>()));

    /// <summary>The metadata of an object of any kind.</summary>
    public static ProtobufForm PartialMetadata { get; } = new("meta.k8s.io/v1", "PartialObjectMetadata", null);

    /// <summary>The same schema gives the same instance.</summary>
    /// <param name="schema">That of a built-in kind.</param>
    public static ProtobufForm Of(SchemaNode schema) =>
        Known.GetValue(schema, static node => new(node.Kind!.ApiVersion, node.Kind.Kind, new ProtobufType(node)));

    /// <summary>The object as a body of its own.</summary>
    public ReadOnlyMemory<byte> Encode(ReadOnlySpan<byte> json) => ItemAfter(_head, json);

    /// <summary>The object as an item of a list. The same bytes end a body and a watch event.</summary>
    public byte[] Item(ReadOnlySpan<byte> json) => ItemAfter([], json);

    /// <summary>Appends everything of a watch event up to its <see cref="Item"/>, beginning with the length of the event.</summary>
    public void WriteEventHead(MessageBuffer output, ReadOnlySpan<byte> type, int itemBytes)
    {
        int body = _head.Length + itemBytes;
        int extension = MessageBuffer.SizeOfField(body);
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, MessageBuffer.SizeOfField(type.Length) + MessageBuffer.SizeOfField(extension));
        output.Append(length);
        output.Bytes(1, type);
        output.Announce(2, extension);
        output.Announce(1, body);
        output.Append(_head);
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

    public void WriteItem(MessageBuffer output, ReadOnlySpan<byte> json)
    {
        if (_type is not null)
        {
            ProtobufWriter.Write(output, Raw, json, _type);
            return;
        }
        int start = output.Begin(Raw);
        ProtobufWriter.Write(output, 1, JsonExcerpt.Metadata(json), Metadata);
        output.End(start);
    }

    private byte[] ItemAfter(ReadOnlySpan<byte> head, ReadOnlySpan<byte> json)
    {
        var output = MessageBuffer.Rent();
        output.Append(head);
        WriteItem(output, json);
        byte[] bytes = output.ToArray();
        output.Return();
        return bytes;
    }

    private void WriteType(MessageBuffer output, string kind)
    {
        output.Append("k8s\0"u8);
        int type = output.Begin(1);
        output.Text(1, _apiVersion);
        output.Text(2, kind);
        output.End(type);
    }
}
