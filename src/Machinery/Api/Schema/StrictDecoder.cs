using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>Reads UTF-8 JSON against a schema in one pass: checks types, drops nulls and unknown fields, and brings quantities,
/// times and base64 to the form they are stored in. Names are case-sensitive; of a repeated name the last value counts.</summary>
public static class StrictDecoder
{
    /// <summary>More problems than this are not collected.</summary>
    internal const int MaxProblems = JsonLimits.Problems;

    /// <exception cref="DecodeException">The body is not JSON or does not fit the schema.</exception>
    public static Decoded Decode(ReadOnlySpan<byte> utf8, SchemaNode schema, JsonExtent? stored = null)
    {
        var pass = new DecodePass(utf8, schema, JsonExtent.MostAfter(stored));
        try
        {
            return pass.Run();
        }
        catch (JsonException e)
        {
            var fault = JsonSyntax.Describe(utf8) ?? e.Message;
            throw new DecodeException(fault, isSyntax: true) { ExceedsLimits = fault == JsonSyntax.TooDeep || pass.HasTooManyValues };
        }
        catch (InvalidOperationException)
        {
            // A reader checks the characters of a string when it is asked for it.
            throw new DecodeException(JsonTree.NotUnicode, isSyntax: true);
        }
    }

    /// <summary>The same for a document in memory, as a patch leaves it.</summary>
    /// <exception cref="DecodeException">It does not fit the schema.</exception>
    public static Decoded Decode(JsonObject document, SchemaNode schema, JsonExtent? stored = null)
    {
        using var text = JsonBuffer.Of(document);
        return Decode(text.Written, schema, stored);
    }
}
