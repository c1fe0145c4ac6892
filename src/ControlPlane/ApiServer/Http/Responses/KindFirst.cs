using System.Text.Json;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.Http.Responses;

/// <summary>Puts <c>kind</c> and <c>apiVersion</c> first in the JSON of an object, where Kubernetes has them for built-in kinds.</summary>
internal static class KindFirst
{
    private static readonly byte[] Brace = [(byte)'{'];
    private static readonly byte[] Comma = [(byte)','];

    /// <summary>The new text as slices of the old one, so that a large object is not copied for each reader. It is the old text if
    /// either member is missing.</summary>
    public static ReadOnlyMemory<byte>[] Parts(ReadOnlyMemory<byte> json)
    {
        if (Find(json.Span) is not var (kind, version))
            return [json];
        var (first, second) = kind.Start.Value < version.Start.Value ? (kind, version) : (version, kind);
        return [Brace, json[kind], Comma, json[version],
            .. Members(json[..first.Start]), .. Members(json[first.End..second.Start]), json[second.End..]];
    }

    /// <summary>The members in a piece of the text, after a comma; nothing if it has only punctuation.</summary>
    private static ReadOnlyMemory<byte>[] Members(ReadOnlyMemory<byte> piece) =>
        piece.Trim("{, \t\r\n"u8) is { IsEmpty: false } members ? [Comma, members] : [];

    private static (Range Kind, Range Version)? Find(ReadOnlySpan<byte> json)
    {
        Range? kind = null, version = null;
        var reader = new Utf8JsonReader(json, ApiJson.Reading);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var (start, isKind, isVersion) =
                ((int)reader.TokenStartIndex, reader.ValueTextEquals("kind"u8), reader.ValueTextEquals("apiVersion"u8));
            reader.Skip();
            if (isKind)
                kind = start..(int)reader.BytesConsumed;
            if (isVersion)
                version = start..(int)reader.BytesConsumed;
            if (kind is not null && version is not null)
                return (kind.Value, version.Value);
        }
        return null;
    }
}
