using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Encodings.Web;
using System.Text.Json;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace MiniKube.Machinery.Api.Schema.Yaml;

/// <summary>One YAML document on its way to JSON. What has an anchor is written apart and pasted in, there and at each of its aliases, so
/// that all growth passes one place.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Each writer is disposed by the call that opens it.")]
internal sealed class YamlConversion(IParser parser, List<string>? repeated)
{
    private static readonly JsonWriterOptions Writing = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = ApiLimits.ObjectDepth * 2,
    };

    /// <summary>Null while the value of the anchor is being read.</summary>
    private readonly Dictionary<string, Fragment?> _anchors = new(StringComparer.Ordinal);
    private ArrayBufferWriter<byte> _json = new(4096);
    private Utf8JsonWriter _writer = null!;
    private long _pasted;

    /// <param name="Height">How many levels nest in it; 0 for a scalar.</param>
    private sealed record Fragment(ReadOnlyMemory<byte> Json, int Height)
    {
        public bool IsMapping => Json.Span[0] == '{';
    }

    /// <exception cref="DecodeException">The document has no JSON form, or exceeds a limit.</exception>
    /// <exception cref="YamlException">The text is not YAML.</exception>
    public byte[] Run() => Apart(() => Value(0)).Json.ToArray();

    private Fragment Apart(Func<int> write)
    {
        var (json, writer) = (_json, _writer);
        _json = new ArrayBufferWriter<byte>(256);
        using (_writer = new Utf8JsonWriter(_json, Writing))
        {
            var height = write();
            _writer.Flush();
            var result = new Fragment(_json.WrittenMemory, height);
            (_json, _writer) = (json, writer);
            return result;
        }
    }

    /// <summary>Writes the next value and returns its height.</summary>
    private int Value(int depth)
    {
        if (parser.TryConsume<AnchorAlias>(out var alias)) return Paste(Find(alias), depth);
        var node = parser.Consume<NodeEvent>();
        if (node.Anchor.IsEmpty) return Write(node, depth);
        _anchors[node.Anchor.Value] = null;
        var value = Apart(() => Write(node, depth));
        _anchors[node.Anchor.Value] = value;
        return Paste(value, depth);
    }

    private int Write(NodeEvent node, int depth)
    {
        if (node is Scalar scalar)
        {
            YamlScalars.Write(_writer, scalar);
            return 0;
        }

        CheckDepth(depth + 1);
        return 1 + (node is MappingStart ? Members(depth + 1) : Elements(depth + 1));
    }

    private int Elements(int depth)
    {
        var height = 0;
        _writer.WriteStartArray();
        while (!parser.TryConsume<SequenceEnd>(out _)) height = Math.Max(height, Value(depth));
        _writer.WriteEndArray();
        return height;
    }

    // "<<" merges other mappings in; what the mapping says itself wins.
    private int Members(int depth)
    {
        var height = 0;
        var own = new HashSet<string>(StringComparer.Ordinal);
        List<Fragment>? merged = null;
        _writer.WriteStartObject();
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            if (!parser.TryConsume<Scalar>(out var key)) throw YamlDocuments.Fault("invalid map key", parser.Current?.Start.Line);
            if (key is { Value: "<<", Style: ScalarStyle.Plain })
            {
                Merged(merged ??= [], depth);
                continue;
            }

            if (!own.Add(key.Value) && repeated?.Count < StrictDecoder.MaxProblems)
                repeated.Add($"line {key.Start.Line}: key \"{key.Value}\" already set in map");
            _writer.WritePropertyName(key.Value);
            height = Math.Max(height, Value(depth));
        }

        foreach (var source in merged ?? []) height = Math.Max(height, Merge(source, own, depth));
        _writer.WriteEndObject();
        return height;
    }

    private void Merged(List<Fragment> sources, int depth)
    {
        if (parser.TryConsume<SequenceStart>(out _))
        {
            while (!parser.TryConsume<SequenceEnd>(out _)) sources.Add(Source(depth));
        }
        else
        {
            sources.Add(Source(depth));
        }
    }

    private Fragment Source(int depth)
    {
        var line = parser.Current?.Start.Line;
        var source = parser.TryConsume<AnchorAlias>(out var alias) ? Find(alias) : Apart(() => Value(depth));
        return source.IsMapping ? source : throw YamlDocuments.Fault("map merge requires map or sequence of maps as the value", line);
    }

    private int Merge(Fragment source, HashSet<string> own, int depth)
    {
        CheckDepth(depth + source.Height - 1);
        Count(source.Json.Length);
        var reader = new Utf8JsonReader(source.Json.Span, new JsonReaderOptions { MaxDepth = ApiLimits.ObjectDepth * 2 });
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString()!;
            reader.Read();
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            if (!own.Add(name)) continue;
            _writer.WritePropertyName(name);
            _writer.WriteRawValue(source.Json.Span[start..(int)reader.BytesConsumed], skipInputValidation: true);
        }

        return source.Height - 1;
    }

    private Fragment Find(AnchorAlias alias)
    {
        var (name, line) = (alias.Value.Value, alias.Start.Line);
        if (!_anchors.TryGetValue(name, out var value)) throw YamlDocuments.Fault($"unknown anchor '{name}' referenced", line);
        return value ?? throw YamlDocuments.Fault($"anchor '{name}' value contains itself", line);
    }

    private int Paste(Fragment value, int depth)
    {
        CheckDepth(depth + value.Height);
        Count(value.Json.Length);
        _writer.WriteRawValue(value.Json.Span, skipInputValidation: true);
        return value.Height;
    }

    private void Count(int bytes)
    {
        _pasted += bytes;
        if (_pasted > ApiLimits.YamlAliasBytes) throw YamlDocuments.Fault("document contains excessive aliasing");
    }

    private static void CheckDepth(int depth)
    {
        if (depth > ApiLimits.ObjectDepth) throw YamlDocuments.Fault($"exceeded max depth of {ApiLimits.ObjectDepth}");
    }
}
