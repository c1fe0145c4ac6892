using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using static MiniKube.Machinery.Formats.Yaml.YamlTokenKind;

namespace MiniKube.Machinery.Formats.Yaml;

/// <summary>One YAML document on its way to JSON: the grammar, anchors and merge keys. Depth and growth are checked while it is read.
/// </summary>
/// <param name="scale">Multiplies the limits on the size of a request body.</param>
internal sealed class YamlConversion(YamlScanner tokens, List<string>? repeated, int scale)
{
    /// <summary>Keys count too. An ordinary document reaches the limit of the decoder first.</summary>
    private const int MaxNodes = 3 * JsonLimits.ObjectValues;

    private static readonly YamlScalar Empty = new(null);
    private static readonly JsonWriterOptions Writing = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = JsonLimits.ReaderDepth * 2,
    };

    /// <summary>Null while the value of the anchor is being read.</summary>
    private readonly Dictionary<string, YamlValue?> _anchors = new(StringComparer.Ordinal);
    private readonly YamlProperties _properties = new();
    private long _copied;
    private long _nodes;
    private int _depth;

    private YamlTokenKind Next => tokens.Peek().Kind;

    /// <summary>Reads a document with its directives. Its end marker, or whatever else follows, is left to the caller.</summary>
    /// <inheritdoc cref="YamlValue.Write" path="/param"/>
    /// <exception cref="DecodeException">The text is not YAML, has no JSON form, or exceeds a limit.</exception>
    public byte[] Run(bool withRepeats)
    {
        var hasDirectives = Next == Directive;
        while (Next == Directive) _properties.AddDirective(tokens.Take());
        if (!Accept(DocumentStart) && hasDirectives) throw Unexpected("<document start>");
        var root = Next is Directive or DocumentStart or DocumentEnd or StreamEnd ? Empty : Node(inBlock: true);
        tokens.Peek();
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json, Writing)) root.Write(writer, withRepeats);
        return json.WrittenSpan.ToArray();
    }

    /// <param name="mayBeUnindented">The node is in a block mapping, where a sequence needs no indentation.</param>
    private YamlValue Node(bool inBlock, bool mayBeUnindented = false)
    {
        CountNode();
        if (Next == Alias) return Aliased(tokens.Take().Text);
        var anchor = Next == Anchor ? tokens.Take().Text : null;
        var tag = Next == Tag ? _properties.Resolve(tokens.Take()) : null;
        if (anchor is null && Next == Anchor) anchor = tokens.Take().Text;
        if (anchor is not null) _anchors[anchor] = null;
        CheckDepth(_depth++);
        YamlValue value = Next switch
        {
            Plain or Text => Scalar(tokens.Take(), tag),
            Dash when mayBeUnindented => BlockItems(isIndented: false),
            BlockSequence when inBlock => BlockItems(isIndented: true),
            BlockMapping when inBlock => BlockMembers(),
            FlowSequence => FlowItems(),
            FlowMapping => FlowMembers(),
            _ when anchor is not null || tag is not null => Scalar(new YamlToken(Plain, 0), tag),
            _ => throw Unexpected("node content"),
        };
        _depth--;
        if (anchor is not null) _anchors[anchor] ??= value;
        return value;
    }

    private static YamlScalar Scalar(YamlToken token, string? tag) => new(YamlScalars.Resolve(token.Text, tag, token.Kind == Plain))
    {
        IsMerge = token.Text == "<<" && (tag is null ? token.Kind == Plain : tag is "!" or YamlProperties.CoreTags + "merge"),
    };

    private YamlValue Aliased(string name)
    {
        if (!_anchors.TryGetValue(name, out var value)) throw YamlDocuments.Fault($"unknown anchor '{name}' referenced");
        if (value is null) throw YamlDocuments.Fault($"anchor '{name}' value contains itself");
        CheckDepth(_depth + value.Height);
        CountCopy(value.Size);
        return value;
    }

    private YamlSequence BlockItems(bool isIndented)
    {
        var sequence = new YamlSequence();
        if (isIndented) tokens.Take();
        while (Accept(Dash))
            sequence.Add(Next is Dash or BlockEnd || (!isIndented && Next is Key or Value) ? Nothing() : Node(inBlock: true));
        return !isIndented || Accept(BlockEnd) ? sequence : throw Unexpected("'-' indicator");
    }

    private YamlMapping BlockMembers()
    {
        var mapping = new YamlMapping();
        tokens.Take();
        while (!Accept(BlockEnd))
        {
            if (!Accept(Key)) throw Unexpected("key");
            AddMember(mapping, Next is Key or Value or BlockEnd ? Nothing() : Node(inBlock: true, mayBeUnindented: true), BlockEnd);
        }

        return mapping;
    }

    private YamlSequence FlowItems()
    {
        var sequence = new YamlSequence();
        tokens.Take();
        for (var isFirst = true; HasFlowEntry(FlowSequenceEnd, isFirst); isFirst = false)
            sequence.Add(Next == Key ? FlowPair() : Node(inBlock: false));
        return sequence;
    }

    /// <summary>An item <c>key: value</c> without braces.</summary>
    private YamlMapping FlowPair()
    {
        var mapping = new YamlMapping();
        _depth++;
        AddFlowMember(mapping, FlowSequenceEnd);
        _depth--;
        return mapping;
    }

    private YamlMapping FlowMembers()
    {
        var mapping = new YamlMapping();
        tokens.Take();
        for (var isFirst = true; HasFlowEntry(FlowMappingEnd, isFirst); isFirst = false) AddFlowMember(mapping, FlowMappingEnd);
        return mapping;
    }

    private bool HasFlowEntry(YamlTokenKind end, bool isFirst)
    {
        if (Next != end && !isFirst && !Accept(Comma)) throw Unexpected(end == FlowSequenceEnd ? "',' or ']'" : "',' or '}'");
        return !Accept(end);
    }

    private void AddFlowMember(YamlMapping mapping, YamlTokenKind end) =>
        AddMember(mapping, Accept(Key) && (Next is Value or Comma || Next == end) ? Nothing() : Node(inBlock: false), end);

    /// <summary>Reads the value of a key.</summary>
    /// <param name="end">What closes the enclosing collection.</param>
    private void AddMember(YamlMapping mapping, YamlValue key, YamlTokenKind end)
    {
        var (line, inBlock) = (tokens.Peek().Line, end == BlockEnd);
        var hasValue = Accept(Value) && Next != end && (inBlock ? Next is not (Key or Value) : Next != Comma);
        var isAlias = Next == Alias;
        if (hasValue) line = tokens.Peek().Line;
        var value = hasValue ? Node(inBlock, mayBeUnindented: inBlock) : Nothing();
        if (key is not YamlScalar scalar) throw YamlDocuments.Fault("invalid map key: a key cannot be a mapping or a sequence", line + 1);
        if (scalar.Value is null) throw YamlDocuments.Fault("unsupported map key of type: null", line + 1);
        if (!scalar.IsMerge) Set(mapping, new YamlMember(YamlScalars.KeyText(scalar.Value), scalar.Value is string, value, line));
        else if (value is not YamlSequence sources || isAlias) Merge(mapping, value);
        else foreach (var source in Enumerable.Reverse(sources.Items)) Merge(mapping, source);
    }

    /// <summary>As in Kubernetes, and unlike in the specification, merged members replace those that come before the merge key.</summary>
    private void Merge(YamlMapping mapping, YamlValue source)
    {
        if (source is not YamlMapping other) throw YamlDocuments.Fault("map merge requires map or sequence of maps as the value");
        CountCopy(other.Members.Count * 4L);
        foreach (var member in other.Members) Set(mapping, member with { IsMerged = true });
    }

    private void Set(YamlMapping mapping, YamlMember member)
    {
        if (!mapping.Set(member) && repeated?.Count < JsonLimits.Problems)
            repeated.Add($"line {member.Line + 1}: key {(member.KeyIsString ? $"\"{member.Name}\"" : member.Name)} already set in map");
    }

    private YamlScalar Nothing()
    {
        CountNode();
        return Empty;
    }

    private bool Accept(YamlTokenKind kind)
    {
        if (Next != kind) return false;
        tokens.Take();
        return true;
    }

    private DecodeException Unexpected(string expected) => YamlDocuments.Fault($"did not find expected {expected}", tokens.Peek());

    private void CountNode()
    {
        if (++_nodes > (long)MaxNodes * scale) throw YamlDocuments.Fault($"more than {(long)JsonLimits.ObjectValues * scale} values");
    }

    private void CountCopy(long bytes)
    {
        _copied += bytes;
        if (_copied > (long)JsonLimits.YamlAliasBytes * scale) throw YamlDocuments.Fault("document contains excessive aliasing");
    }

    private static void CheckDepth(int depth)
    {
        if (depth >= JsonLimits.ReaderDepth) throw YamlDocuments.Fault($"exceeded max depth of {JsonLimits.ReaderDepth}");
    }
}
