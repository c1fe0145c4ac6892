using System.Text.Json;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>Reads single members of an object's JSON text without parsing the rest.</summary>
internal static class JsonMember
{
    /// <returns>The member's value as it stands in the text; empty if there is no such member.</returns>
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> json, ReadOnlySpan<byte> name)
    {
        if (json.IsEmpty)
            return default;
        var reader = new Utf8JsonReader(json, ApiJson.Reading);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            bool found = reader.ValueTextEquals(name);
            reader.Read();
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            if (found)
                return json[start..(int)reader.BytesConsumed];
        }
        return default;
    }

    public static ReadOnlySpan<byte> Metadata(ReadOnlySpan<byte> json)
    {
        ReadOnlySpan<byte> metadata = Of(json, "metadata"u8);
        return metadata.IsEmpty ? "{}"u8 : metadata;
    }

    /// <returns>Empty if there is no such member or it is not a string.</returns>
    public static string Text(ReadOnlySpan<byte> json, ReadOnlySpan<byte> name)
    {
        ReadOnlySpan<byte> value = Of(json, name);
        if (value.IsEmpty || value[0] != '"')
            return "";
        var reader = new Utf8JsonReader(value);
        reader.Read();
        return reader.GetString()!;
    }
}
