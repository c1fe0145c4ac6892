using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace MiniKube.Machinery.Api.Schema.Yaml;

/// <summary>YAML as clients send it and people write it, turned into JSON while it is read. Plain scalars are typed as YAML 1.1 types them
/// (<c>yes</c> is true, <c>0644</c> is octal). Depth and the growth by aliases are bounded.</summary>
public static class YamlDocuments
{
    private const int LongestTagPrefix = 256;

    /// <summary>The first document as JSON; <c>null</c> for an empty stream.</summary>
    /// <param name="repeated">Receives a message for each key that a mapping has more than once. The JSON repeats it too.</param>
    /// <exception cref="DecodeException">The text is not YAML, has no JSON form, or exceeds a limit.</exception>
    public static byte[] ToJson(ReadOnlySpan<byte> utf8, List<string>? repeated = null)
    {
        if (!Utf8.IsValid(utf8)) throw Fault("invalid UTF-8");
        var text = System.Text.Encoding.UTF8.GetString(utf8);
        return Read(text, mostDocuments: 1, repeated) is [var first, ..] ? first : "null"u8.ToArray();
    }

    /// <summary>Every non-empty document of a file, in order, as JSON objects or values.</summary>
    /// <exception cref="DecodeException">The text is not YAML, has no JSON form, or exceeds a limit.</exception>
    public static IReadOnlyList<JsonNode> Parse(string text)
    {
        try
        {
            return [.. Read(text, int.MaxValue).Select(json => JsonTree.Parse(json)).OfType<JsonNode>()];
        }
        catch (JsonException e)
        {
            throw Fault(e.Message);
        }
    }

    internal static DecodeException Fault(string what, long? line = null) =>
        new($"error converting YAML to JSON: yaml: {(line is null ? "" : $"line {line}: ")}{what}", isSyntax: true);

    private static List<byte[]> Read(string text, int mostDocuments, List<string>? repeated = null)
    {
        try
        {
            var documents = new List<byte[]>();
            var parser = new Parser(new StringReader(text));
            parser.Consume<StreamStart>();
            while (documents.Count < mostDocuments && parser.TryConsume<DocumentStart>(out var start))
            {
                // The parser copies the prefix for each value that uses it.
                if (start.Tags?.Any(t => t.Prefix.Length > LongestTagPrefix) == true) throw Fault("the prefix of a %TAG is too long");
                documents.Add(new YamlConversion(parser, repeated).Run());
                parser.Consume<DocumentEnd>();
            }

            return documents;
        }
        catch (YamlException e)
        {
            throw Fault(e.InnerException?.Message ?? e.Message, e.Start.Line);
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or FormatException)
        {
            // The parser leaves some malformed input to exceptions of its own state.
            throw Fault("could not parse the document");
        }
    }
}
