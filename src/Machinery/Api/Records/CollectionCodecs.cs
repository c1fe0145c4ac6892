using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Records;

/// <summary>Converts the items of a list or a dictionary, which can be null.</summary>
internal abstract class CollectionCodec(Type itemType, Assembly user) : Codec(itemType)
{
    private readonly Codec _items = Of(itemType, user);

    protected object? ReadItem(ref Utf8JsonReader reader, ObjectReader? sharing) =>
        reader.TokenType == JsonTokenType.Null ? _items.NullItem : _items.Read(ref reader, sharing);

    protected void WriteItem(Utf8JsonWriter writer, object? item)
    {
        if (item is null) writer.WriteNullValue();
        else _items.Write(writer, item);
    }

    protected object? ItemFrom(JsonNode? node) => node is null ? _items.NullItem : _items.FromNode(node);

    protected JsonNode? NodeOf(object? item) => item is null ? null : _items.ToNode(item);

    protected JsonNode? UpdateItem(JsonNode? node, object? old, object? item) =>
        ReferenceEquals(old, item) ? node : item is null ? null : _items.Update(node, old, item);
}

internal sealed class ListCodec<T>(Assembly user) : CollectionCodec(typeof(T), user)
{
    public override object Read(ref Utf8JsonReader reader, ObjectReader? sharing)
    {
        Expect(reader, JsonTokenType.StartArray);
        var items = new List<T>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray) items.Add((T)ReadItem(ref reader, sharing)!);
        return sharing is { UsesSharedValues: true } ? SharedValues.List(items.ToArray()) : items;
    }

    public override void Write(Utf8JsonWriter writer, object value)
    {
        writer.WriteStartArray();
        foreach (var item in (IReadOnlyList<T>)value) WriteItem(writer, item);
        writer.WriteEndArray();
    }

    public override object FromNode(JsonNode node)
    {
        var nodes = node.AsArray();
        var items = new List<T>(nodes.Count);
        for (var i = 0; i < nodes.Count; i++) items.Add((T)ItemFrom(nodes[i])!);
        return items;
    }

    public override JsonNode ToNode(object value)
    {
        var nodes = new JsonArray(ApiJson.Nodes);
        foreach (var item in (IReadOnlyList<T>)value) nodes.Add(NodeOf(item));
        return nodes;
    }

    public override JsonNode Update(JsonNode? node, object? old, object value)
    {
        var items = (IReadOnlyList<T>)value;
        if (node is not JsonArray nodes || old is not IReadOnlyList<T> oldItems || oldItems.Count > items.Count) return ToNode(value);
        for (var i = 0; i < items.Count; i++)
        {
            if (i >= oldItems.Count) nodes.Add(NodeOf(items[i]));
            else if (UpdateItem(nodes[i], oldItems[i], items[i]) is var updated && updated != nodes[i]) nodes[i] = updated;
        }

        return nodes;
    }
}

internal sealed class DictionaryCodec<T>(Assembly user) : CollectionCodec(typeof(T), user)
{
    public override object Read(ref Utf8JsonReader reader, ObjectReader? sharing)
    {
        Expect(reader, JsonTokenType.StartObject);
        var entries = new Dictionary<string, T>(StringComparer.Ordinal);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var key = sharing?.ReadString(ref reader) ?? reader.GetString()!;
            reader.Read();
            entries[key] = (T)ReadItem(ref reader, sharing)!;
        }

        return sharing is { UsesSharedValues: true } ? SharedValues.Dictionary(entries) : entries;
    }

    public override void Write(Utf8JsonWriter writer, object value)
    {
        writer.WriteStartObject();
        foreach (var (key, item) in (IReadOnlyDictionary<string, T>)value)
        {
            writer.WritePropertyName(key);
            WriteItem(writer, item);
        }

        writer.WriteEndObject();
    }

    public override object FromNode(JsonNode node)
    {
        var entries = new Dictionary<string, T>(StringComparer.Ordinal);
        foreach (var (key, item) in node.AsObject()) entries[key] = (T)ItemFrom(item)!;
        return entries;
    }

    public override JsonNode ToNode(object value)
    {
        var nodes = new JsonObject(ApiJson.Nodes);
        foreach (var (key, item) in (IReadOnlyDictionary<string, T>)value) nodes[key] = NodeOf(item);
        return nodes;
    }
}
