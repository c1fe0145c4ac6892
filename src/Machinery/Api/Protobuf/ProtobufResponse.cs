using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Protobuf;

/// <summary>Reads what an API server sends in protobuf, into the document that it would have sent in JSON. Only built-in kinds have
/// this encoding.</summary>
public static class ProtobufResponse
{
    private const string ListSuffix = "List";

    /// <summary>An object, a list or a Status.</summary>
    /// <exception cref="DecodeException">The body is malformed, or is not of a built-in kind.</exception>
    public static JsonObject Read(ReadOnlySpan<byte> body)
    {
        if (!ProtobufBody.HasPrefix(body)) throw new DecodeException("the body does not begin with the protobuf prefix of Kubernetes");
        var (apiVersion, kind) = ProtobufBody.Envelope(body[4..], out var message);
        var document = kind.EndsWith(ListSuffix, StringComparison.Ordinal)
            ? ReadList(message, SchemaOf(apiVersion, kind[..^ListSuffix.Length]))
            : ProtobufReader.Read(message, SchemaOf(apiVersion, kind));
        (document["apiVersion"], document["kind"]) = (apiVersion, kind);
        return document;
    }

    /// <param name="frame">One event of a watch, without the four bytes of its length.</param>
    /// <exception cref="DecodeException">The event is malformed.</exception>
    public static JsonObject ReadEvent(ReadOnlySpan<byte> frame)
    {
        JsonObject change = [];
        for (var input = new MessageReader(frame); input.Next();)
        {
            if (input.Number == 1) change["type"] = input.ReadString();
            else if (input.Number != 2) input.Skip();
            else if (new MessageReader(input.ReadBytes()) is var extension && extension.Next())
                change["object"] = Read(extension.ReadBytes());
        }

        return change;
    }

    private static JsonObject ReadList(ReadOnlySpan<byte> message, SchemaNode item)
    {
        JsonArray items = [];
        JsonObject list = new() { ["items"] = items };
        for (var input = new MessageReader(message); input.Next();)
        {
            if (input.Number == 1) list["metadata"] = ProtobufReader.Read(input.ReadBytes(), SchemaRegistry.For<ListMeta>());
            else if (input.Number == 2) items.Add((JsonNode)ProtobufReader.Read(input.ReadBytes(), item));
            else input.Skip();
        }

        return list;
    }

    private static SchemaNode SchemaOf(string apiVersion, string kind) => kind == nameof(Status)
        ? SchemaRegistry.For<Status>()
        : BuiltInResources.ForKind(apiVersion, kind)?.Schema ?? throw new DecodeException($"{kind} of {apiVersion} is not built in");
}
