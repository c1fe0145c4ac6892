using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Records;

/// <summary>Converts an <see cref="ApiRecord"/>: the properties that have a JSON name, in the order of their declaration, and then the
/// unknown members. As in Go, a member that is null counts as absent.</summary>
internal sealed class RecordCodec : Codec
{
    private const int LongestName = 64;

    private readonly Func<ApiRecord> _create;
    private readonly RecordMember[] _members;
    private readonly Dictionary<string, RecordMember> _byName;
    private readonly Dictionary<string, RecordMember>.AlternateLookup<ReadOnlySpan<char>> _bySpan;

    public RecordCodec(Type type)
        : base(type)
    {
        var shape = RecordShape.Of(type);
        _create = shape.Create;
        _members = [.. shape.Members.Where(member => member.IsSerialized).Select(member => new RecordMember(member))];
        _byName = _members.ToDictionary(member => member.Name, StringComparer.Ordinal);
        _bySpan = _byName.GetAlternateLookup<ReadOnlySpan<char>>();
    }

    public override object Read(ref Utf8JsonReader reader, ObjectReader? sharing)
    {
        Expect(reader, JsonTokenType.StartObject);
        var record = _create();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            if (Find(reader) is { } member) member.Read(record, ref reader, sharing);
            else (record.UnknownFields ??= [])[reader.GetString()!] = JsonElement.ParseValue(ref reader);
        }

        return record;
    }

    public override void Write(Utf8JsonWriter writer, object value)
    {
        writer.WriteStartObject();
        foreach (var member in _members)
        {
            if (member.Get(value) is not { } present) continue;
            writer.WritePropertyName(member.EncodedName);
            member.Codec.Write(writer, present);
        }

        foreach (var (name, element) in UnknownMembers(value))
        {
            writer.WritePropertyName(name);
            element.WriteTo(writer);
        }

        writer.WriteEndObject();
    }

    public override object FromNode(JsonNode node)
    {
        var document = node.AsObject();
        var record = _create();
        for (var i = 0; i < document.Count; i++)
        {
            var (name, value) = document.GetAt(i);
            if (_byName.TryGetValue(name, out var member)) member.Read(record, value);
            else (record.UnknownFields ??= [])[name] = ToElement(value);
        }

        return record;
    }

    public override JsonNode ToNode(object value)
    {
        var document = new JsonObject(ApiJson.Nodes);
        foreach (var member in _members)
        {
            if (member.Get(value) is { } present) document.Add(member.Name, member.Codec.ToNode(present));
        }

        foreach (var (name, element) in UnknownMembers(value)) document[name] = ScalarCodecs.Element.ToNode(element);
        return document;
    }

    public override JsonNode Update(JsonNode? node, object? old, object value)
    {
        if (node is not JsonObject document || old?.GetType() != ItemType || ((ApiRecord)old).UnknownFields is not null
            || ((ApiRecord)value).UnknownFields is not null)
            return ToNode(value);
        foreach (var member in _members)
        {
            var (before, now) = (member.Get(old), member.Get(value));
            if (ReferenceEquals(before, now) || (before is ValueType && before.Equals(now))) continue;
            if (now is null) document.Remove(member.Name);
            else document[member.Name] = member.Codec.Update(document[member.Name], before, now);
        }

        return document;
    }

    /// <summary>A copy of a record in which one member is read again from the record's document.</summary>
    public ApiRecord Refresh(ApiRecord record, JsonObject document, string name)
    {
        if (!_byName.TryGetValue(name, out var member)) return (ApiRecord)FromNode(document);
        var copy = record with { };
        member.Read(copy, document[name]);
        return copy;
    }

    private static IEnumerable<KeyValuePair<string, JsonElement>> UnknownMembers(object record) =>
        ((ApiRecord)record).UnknownFields ?? Enumerable.Empty<KeyValuePair<string, JsonElement>>();

    private static JsonElement ToElement(JsonNode? node) =>
        (JsonElement)(node is null ? ScalarCodecs.Element.NullItem! : ScalarCodecs.Element.FromNode(node));

    private RecordMember? Find(in Utf8JsonReader reader)
    {
        if (reader.ValueSpan.Length > LongestName) return _byName.GetValueOrDefault(reader.GetString()!);
        Span<char> name = stackalloc char[LongestName];
        return _bySpan.TryGetValue(name[..reader.CopyString(name)], out var member) ? member : null;
    }
}
