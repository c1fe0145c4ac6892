using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Protobuf;

/// <summary>Estimates how many values <see cref="ProtobufReader"/> will read, without decoding them. Whatever is malformed, or is not a
/// plain message or text, counts as a value for every two bytes. Embedded JSON is not counted.</summary>
public static class ProtobufValues
{
    private const int Varint = 0;
    private const int Delimited = 2;
    private const int Raw = 2;

    /// <summary>The values of a body with the prefix. Counting stops soon after <paramref name="limit"/>.</summary>
    public static int InBody(ReadOnlySpan<byte> body, SchemaNode schema, int limit)
    {
        int values = 0;
        body = body[4..];
        while (values < limit && ReadField(body, out int number, out int wireType, out var content) is var length and > 0
            && wireType == Delimited)
        {
            values += 1 + (number == Raw ? InMessage(content, ProtobufFields.Of(schema), limit - values, depth: 0) : content.Length / 2);
            body = body[length..];
        }
        return values + (body.Length / 2);
    }

    private static int InMessage(ReadOnlySpan<byte> message, ProtobufFields fields, int limit, int depth)
    {
        int values = 0;
        while (values < limit && ReadField(message, out int number, out int wireType, out var content) is var length and > 0)
        {
            ProtobufType? node = fields.Find(number, inside: 0)?.Type;
            node = node?.Type == SchemaType.List ? node.Element : node;
            // The reader follows the schema, so after a wrong wire type it would see other fields.
            if (node is not null && wireType != (node.Type is SchemaType.Integer or SchemaType.Boolean ? Varint : Delimited))
                break;
            values += 1 + node switch
            {
                { Type: SchemaType.Object, AllowsOtherValues: false } when depth < 2 * JsonLimits.ObjectDepth =>
                    InMessage(content, node.Fields, limit - values, depth + 1),
                { Type: SchemaType.String or SchemaType.Bytes or SchemaType.Any } => 0,
                { Type: SchemaType.Map, Element.Node.IsContainer: false } => 0,
                _ => content.Length / 2,
            };
            message = message[length..];
        }
        return values + (message.Length / 2);
    }

    /// <returns>The length of the first field; 0 if there is none, or if it is malformed or has another wire type.</returns>
    private static int ReadField(ReadOnlySpan<byte> message, out int number, out int wireType, out ReadOnlySpan<byte> content)
    {
        int at = 0;
        uint? tag = (uint?)ReadVarint(message, ref at);
        (number, wireType) = ((int)((tag ?? 0) >> 3), (int)((tag ?? 0) & 7));
        content = [];
        if (number == 0 || ReadVarint(message, ref at) is not { } value)
            return 0;
        if (wireType != Delimited || value > (ulong)(message.Length - at))
            return wireType == Varint ? at : 0;
        content = message.Slice(at, (int)value);
        return at + content.Length;
    }

    private static ulong? ReadVarint(ReadOnlySpan<byte> message, ref int at)
    {
        ulong value = 0;
        for (int shift = 0; shift < 64 && at < message.Length; shift += 7)
        {
            value |= (message[at] & 0x7FUL) << shift;
            if (message[at++] < 0x80)
                return value;
        }
        return null;
    }
}
