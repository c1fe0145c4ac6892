using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;

namespace MiniKube.Machinery.Formats.Yaml;

/// <summary>YAML as clients send it and people write it, turned into JSON. Plain scalars and keys are typed as YAML 1.1 types them
/// (<c>yes</c> is true, <c>0644</c> is octal). Depth and the growth by aliases are bounded.</summary>
public static class YamlDocuments
{
    public const string ErrorPrefix = "error converting YAML to JSON: ";

    /// <summary>A document of a file may be a List of many objects, each as large as a request body.</summary>
    private const int FileScale = 64;

    /// <summary>The first document as JSON; <c>null</c> for an empty stream.</summary>
    /// <param name="utf8">May also be UTF-16 with a byte order mark.</param>
    /// <param name="repeated">Receives a message for each key that a mapping has more than once. The JSON repeats it too, unless it
    /// comes from a merge key.</param>
    /// <exception cref="DecodeException">The text is not YAML, has no JSON form, or exceeds a limit.</exception>
    public static byte[] ToJson(ReadOnlySpan<byte> utf8, List<string>? repeated = null) =>
        new YamlConversion(Scan(Decode(utf8)), repeated, scale: 1).Run(withRepeats: true);

    /// <summary>Every non-empty document of a file, in order, as JSON objects or values. Of repeated keys, the last one counts.</summary>
    /// <exception cref="DecodeException">The text is not YAML, has no JSON form, or exceeds a limit.</exception>
    public static IReadOnlyList<JsonNode> Parse(string text)
    {
        List<JsonNode> documents = [];
        var tokens = Scan(text);
        while (true)
        {
            if (ReadDocument(tokens) is { } document) documents.Add(document);
            var hasEnded = tokens.Peek().Kind == YamlTokenKind.DocumentEnd;
            while (tokens.Peek().Kind == YamlTokenKind.DocumentEnd) tokens.Take();
            if (tokens.Peek().Kind == YamlTokenKind.StreamEnd) return documents;
            if (!hasEnded && tokens.Peek().Kind is not (YamlTokenKind.DocumentStart or YamlTokenKind.Directive))
                throw Fault("did not find expected <document start>", tokens.Peek());
        }
    }

    /// <summary>The first document, or null if it is empty. As in Kubernetes, what follows it is not read, and may be invalid.</summary>
    /// <param name="ignoredLine">The line, counted from 1, where more text follows the document; 0 if there is none.</param>
    /// <exception cref="DecodeException">The text is not YAML, has no JSON form, or exceeds a limit.</exception>
    public static JsonNode? ParseFirst(string text, out int ignoredLine)
    {
        var tokens = Scan(text);
        var document = ReadDocument(tokens);
        ignoredLine = tokens.Peek().Kind is YamlTokenKind.StreamEnd or YamlTokenKind.DocumentEnd ? 0 : tokens.Peek().Line + 1;
        return document;
    }

    /// <summary>The first document of a file of settings, or null if it is empty. A key may override one that a merge key has brought.
    /// </summary>
    /// <exception cref="DecodeException">The text is not YAML, has no JSON form, exceeds a limit, or repeats a key.</exception>
    public static JsonNode? ParseStrictly(string text)
    {
        List<string> repeated = [];
        var json = new YamlConversion(Scan(text), repeated: null, scale: 1).Run(withRepeats: true);
        var document = JsonTree.Parse(json, repeated, maxDepth: JsonLimits.ReaderDepth, maxValues: int.MaxValue);
        return repeated is [var first, ..] ? throw new DecodeException($"duplicate field \"{first}\"") : document;
    }

    /// <summary>As <see cref="ToJson"/>, but with only the last of repeated keys.</summary>
    public static byte[] BodyToJson(ReadOnlySpan<byte> body, List<string> repeated) =>
        new YamlConversion(Scan(Decode(body)), repeated, scale: 1).Run(withRepeats: false);

    internal static DecodeException Fault(string what, long? line = null) =>
        new($"{ErrorPrefix}yaml: {(line is null ? "" : $"line {line}: ")}{what}", isSyntax: true);

    /// <summary>As in Kubernetes, the error names the line before the token.</summary>
    internal static DecodeException Fault(string what, YamlToken token) => Fault(what, token.Line == 0 ? null : token.Line);

    private static JsonNode? ReadDocument(YamlScanner tokens)
    {
        var json = new YamlConversion(tokens, repeated: null, FileScale).Run(withRepeats: false);
        try
        {
            return JsonTree.Parse(json, maxDepth: JsonLimits.ReaderDepth, maxValues: int.MaxValue);
        }
        catch (JsonException e)
        {
            throw Fault(e.Message);
        }
    }

    private static string Decode(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xFF, 0xFE, ..] => Encoding.Unicode.GetString(bytes),
        [0xFE, 0xFF, ..] => Encoding.BigEndianUnicode.GetString(bytes),
        _ => Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : throw Fault("invalid UTF-8"),
    };

    private static YamlScanner Scan(string text)
    {
        foreach (var c in text)
        {
            if (char.IsControl(c) ? c is not ('\t' or '\n' or '\r' or '\u0085') : c >= '\uFFFE')
                throw Fault("control characters are not allowed");
        }

        return new YamlScanner(text);
    }
}
