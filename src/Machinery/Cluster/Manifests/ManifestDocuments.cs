using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Machinery.Cluster.Manifests;

/// <summary>The documents of a file, as kubectl finds them: JSON values in a row, or YAML between lines of <c>---</c>.</summary>
public static partial class ManifestDocuments
{
    /// <summary>Returns the documents that are not empty one by one, so those before a malformed one can be used.</summary>
    /// <param name="warn">Told about text that is ignored.</param>
    /// <exception cref="DecodeException">A document is malformed.</exception>
    public static IEnumerable<JsonNode> Read(string text, Action<string> warn) =>
        (text.AsSpan().TrimStart() is ['{', ..] ? Json(Encoding.UTF8.GetBytes(text), warn) : Yaml(text, 1, warn)).OfType<JsonNode>();

    /// <summary>What is not JSON may be YAML in flow style, or YAML documents of which the first is JSON.</summary>
    private static IEnumerable<JsonNode?> Json(byte[] text, Action<string> warn)
    {
        var offset = 0;
        while (TryJson(text, ref offset, out var document)) yield return document;
        var rest = Encoding.UTF8.GetString(text.AsSpan(offset));
        using var documents = Yaml(rest, 1 + text.AsSpan(0, offset).Count((byte)'\n'), warn).GetEnumerator();
        try
        {
            if (!documents.MoveNext()) yield break;
        }
        catch (DecodeException) when (rest.AsSpan().TrimStart() is ['{', ..] && JsonError(text, offset) is { } error)
        {
            throw new DecodeException(error);
        }

        do yield return documents.Current;
        while (documents.MoveNext());
    }

    private static bool TryJson(byte[] text, ref int offset, out JsonNode? document)
    {
        document = null;
        try
        {
            var reader = new Utf8JsonReader(text.AsSpan(offset), ApiJson.Reading);
            if (!reader.Read() || reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray or JsonTokenType.Null))
                return false;
            reader.Skip();
            document = JsonTree.Parse(text.AsSpan(offset, (int)reader.BytesConsumed), repeated: [], JsonLimits.ReaderDepth, int.MaxValue);
            offset += (int)reader.BytesConsumed;
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>The fault of the value at an offset, in Go's words; null if its syntax is right.</summary>
    private static string? JsonError(byte[] text, int offset)
    {
        try
        {
            var reader = new Utf8JsonReader(text.AsSpan(offset), isFinalBlock: false, new JsonReaderState(ApiJson.Reading));
            return reader.Read() && reader.TrySkip() ? null : "unexpected EOF";
        }
        catch (JsonException e)
        {
            var at = offset;
            for (var line = 0; line < e.LineNumber; line++) at = Array.IndexOf(text, (byte)'\n', at) + 1;
            return $"json: offset {at + e.BytePositionInLine + 1}: {JsonSyntax.Describe(text.AsSpan(offset)) ?? e.Message}";
        }
    }

    /// <summary>Unlike kubectl, also reads directives, content in the line of <c>---</c>, and documents that follow <c>...</c>.</summary>
    private static IEnumerable<JsonNode?> Yaml(string text, int firstLine, Action<string> warn)
    {
        var (document, line, hasContent, hasDirectives) = (new StringBuilder(), firstLine, false, false);
        foreach (var current in (text.EndsWith('\n') ? text[..^1] : text).Split('\n'))
        {
            var marker = Marker().Match(current);
            var isSeparator = marker.Success && !marker.Groups["content"].Success;
            var startsNext = marker.Groups["start"].Success && document.Length > 0 && (hasContent || !hasDirectives);
            if (startsNext || marker.Groups["end"].Success)
            {
                yield return Parse(document.ToString(), firstLine, warn);
                (document.Length, hasContent, hasDirectives) = (0, false, false);
                firstLine = isSeparator ? ++line : line;
                if (isSeparator) continue;
            }

            hasDirectives |= current.StartsWith('%');
            hasContent |= current.AsSpan().TrimStart() is not ([] or ['#' or '%', ..]);
            document.Append(isSeparator ? "---" : current.EndsWith('\r') ? current[..^1] : current).Append('\n');
            line++;
        }

        yield return Parse(document.ToString(), firstLine, warn);
    }

    /// <summary>As in kubectl, the line of an error is counted from the start of its document.</summary>
    private static JsonNode? Parse(string text, int firstLine, Action<string> warn)
    {
        try
        {
            var document = YamlDocuments.ParseFirst(text, out var ignored);
            if (ignored > 0)
                warn($"the text from line {firstLine + ignored - 1} to the next --- is not part of a document, and is ignored");
            return document;
        }
        catch (DecodeException e) when (firstLine > 1)
        {
            throw new DecodeException($"{e.Message} (in the document that starts at line {firstLine})");
        }
    }

    /// <summary>Files that were joined may have a byte order mark in the middle.</summary>
    [GeneratedRegex(@"^\uFEFF?(?:(?<start>---)(?:\s*(?:#|$)|\s+(?<content>\S))|(?<end>\.\.\.)(?:\s*$|\s+#))")]
    private static partial Regex Marker();
}
