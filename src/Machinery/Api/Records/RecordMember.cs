using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Records;

/// <summary>One property of a record. Everything is prepared on first use, because a process meets few of the properties.</summary>
internal sealed class RecordMember(MemberShape shape)
{
    public string Name { get; } = shape.Name;

    public JsonEncodedText EncodedName { get; } = JsonEncodedText.Encode(shape.Name);

    public Codec Codec => field ??= Codec.Of(shape.Type, shape.DeclaringType.Assembly);

    public object? Get(object record) => shape.Get(record);

    /// <summary>Sets the property of a new record to the value after the current token, which is its name.</summary>
    public void Read(object record, ref Utf8JsonReader reader, ObjectReader? sharing)
    {
        try
        {
            reader.Read();
            if (sharing?.Skips(Codec.ItemType) == true) reader.Skip();
            else shape.Set(record, reader.TokenType == JsonTokenType.Null ? null : Codec.Read(ref reader, sharing));
        }
        catch (Exception e) when (Codec.IsMismatch(e))
        {
            throw Invalid(e);
        }
    }

    /// <summary>Sets the property of a new record.</summary>
    public void Read(object record, JsonNode? value)
    {
        try
        {
            shape.Set(record, value is null ? null : Codec.FromNode(value));
        }
        catch (Exception e) when (Codec.IsMismatch(e))
        {
            throw Invalid(e);
        }
    }

    private JsonException Invalid(Exception e) => new($"invalid value for {shape.DeclaringType.Name}.{Name}: {e.Message}", e);
}
