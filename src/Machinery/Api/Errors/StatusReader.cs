using System.Text.Json;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Api.Errors;

/// <summary>Decodes the Status of a failed response or an ERROR event. A large one is reduced to its kind, code, reason and the start of
/// its message, because causes and unknown members take many times their size in memory.</summary>
public static class StatusReader
{
    private const int LongestStatus = 64 * 1024;

    /// <exception cref="JsonException">The text is not a valid Status.</exception>
    public static Status Read(ReadOnlySpan<byte> json)
    {
        if (json.Length <= LongestStatus) return ApiJson.Deserialize<Status>(json);
        try
        {
            return ReadSummary(json);
        }
        catch (Exception e) when (e is InvalidOperationException or FormatException)
        {
            throw new JsonException(e.Message, e);
        }
    }

    /// <returns>Null if the body is not a Status.</returns>
    public static Status? TryRead(ReadOnlySpan<byte> body)
    {
        if (body.IndexOf("\"Status\""u8) < 0) return null;
        try
        {
            return Read(body) is { Kind: "Status" } status ? status : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static Status ReadSummary(ReadOnlySpan<byte> json)
    {
        var status = new Status { ApiVersion = "v1", StatusValue = "Failure" };
        var reader = new Utf8JsonReader(json, ApiJson.Reading);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("kind"u8)) status = status with { Kind = NextText(ref reader) };
            else if (reader.ValueTextEquals("reason"u8)) status = status with { Reason = NextText(ref reader) };
            else if (reader.ValueTextEquals("message"u8)) status = status with { Message = NextText(ref reader) };
            else if (reader.ValueTextEquals("code"u8) && reader.Read()) status = status with { Code = reader.GetInt32() };
            else reader.Skip();
        }

        return status;
    }

    private static string? NextText(ref Utf8JsonReader reader)
    {
        reader.Read();
        var text = reader.GetString();
        if (text is not { Length: > LongestStatus }) return text;
        return $"{text.AsSpan(0, char.IsLowSurrogate(text[LongestStatus]) ? LongestStatus - 1 : LongestStatus)}...";
    }
}
