using System.Text.Json;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Counts the objects, lists and scalars in a text. Decoding takes memory for each, however short it is.</summary>
public static class JsonValues
{
    /// <summary>The limit for a part of an object or list that normally has fewer than ten values.</summary>
    internal const int Few = 1000;

    public static bool Exceed(ReadOnlySpan<byte> json, int limit) => json.Length > limit && Count(json, limit) > limit;

    /// <summary>Stops as soon as the limit is exceeded.</summary>
    public static int Count(ReadOnlySpan<byte> json, int limit = int.MaxValue)
    {
        var reader = new Utf8JsonReader(json, ApiJson.Reading);
        var values = 0;
        try
        {
            while (values <= limit && reader.Read())
            {
                if (reader.TokenType is not (JsonTokenType.PropertyName or JsonTokenType.EndObject or JsonTokenType.EndArray)) values++;
            }
        }
        catch (JsonException)
        {
            // An invalid text is counted up to its first error, where decoding stops too.
        }

        return values;
    }

    /// <summary>Whether the text can be read in pieces of this size, so that none of its values is longer. An error before the last
    /// piece also makes it false, because the message of the decoder can quote all that follows.</summary>
    internal static bool AreShort(ReadOnlySpan<byte> json, int bytes)
    {
        var state = new JsonReaderState(ApiJson.Reading);
        try
        {
            while (json.Length > bytes)
            {
                var reader = new Utf8JsonReader(json[..bytes], isFinalBlock: false, state);
                if (!reader.Read()) return false;
                while (reader.Read()) continue;
                json = json[(int)reader.BytesConsumed..];
                state = reader.CurrentState;
            }
        }
        catch (JsonException)
        {
            return false;
        }

        return true;
    }
}
