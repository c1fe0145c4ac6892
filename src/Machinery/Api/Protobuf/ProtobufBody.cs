using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Protobuf;

/// <summary>Bodies of type <c>application/vnd.kubernetes.protobuf</c>: four magic bytes, then a <c>runtime.Unknown</c> that names the kind
/// and carries the object. Typed Go clients send and prefer them.</summary>
public static class ProtobufBody
{
    public const string MediaType = "application/vnd.kubernetes.protobuf";

    private const int TypeMeta = 1;
    private const int Raw = 2;

    public static bool HasPrefix(ReadOnlySpan<byte> body) => body.StartsWith("k8s\0"u8);

    /// <exception cref="StatusException">400: the body does not have this form, or does not match the schema.</exception>
    public static JsonObject Decode(ReadOnlySpan<byte> body, SchemaNode schema) => Decode(body, (_, _) => schema);

    /// <inheritdoc cref="Decode(ReadOnlySpan{byte}, SchemaNode)"/>
    /// <param name="schemaOf">Gets the apiVersion and the kind that the body names.</param>
    public static JsonObject Decode(ReadOnlySpan<byte> body, Func<string, string, SchemaNode> schemaOf)
    {
        if (!HasPrefix(body))
            throw ApiErrors.BadRequest(
                "the object provided is unrecognized: the body does not begin with the protobuf prefix of Kubernetes");
        try
        {
            var (apiVersion, kind) = Envelope(body[4..], out ReadOnlySpan<byte> raw);
            JsonObject obj = ProtobufReader.Read(raw, schemaOf(apiVersion, kind));
            // They come first, as in JSON, so that readers of the stored text find them without parsing the rest.
            obj.Remove("apiVersion");
            obj.Remove("kind");
            obj.Insert(0, "apiVersion", apiVersion);
            obj.Insert(1, "kind", kind);
            return obj;
        }
        catch (DecodeException e)
        {
            throw ApiErrors.BadRequest($"the object provided is unrecognized: {e.Message}", e);
        }
    }

    internal static (string ApiVersion, string Kind) Envelope(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> raw)
    {
        var input = new MessageReader(bytes);
        string apiVersion = "";
        string kind = "";
        raw = [];
        while (input.Next())
        {
            switch (input.Number)
            {
                case TypeMeta:
                    (apiVersion, kind) = ReadTypeMeta(input.ReadBytes());
                    break;
                case Raw:
                    raw = input.ReadBytes();
                    break;
                default:
                    input.Skip();
                    break;
            }
        }
        return (apiVersion, kind);
    }

    private static (string ApiVersion, string Kind) ReadTypeMeta(ReadOnlySpan<byte> bytes)
    {
        var input = new MessageReader(bytes);
        string[] texts = ["", "", ""];
        while (input.Next())
        {
            if (input.Number is 1 or 2)
                texts[input.Number] = input.ReadString();
            else
                input.Skip();
        }
        return (texts[1], texts[2]);
    }
}
