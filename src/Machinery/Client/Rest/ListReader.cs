using System.Buffers;
using System.Text.Json;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>
/// Decodes a list while it arrives, so that no more of its text is in memory than one object. An object that cannot be decoded is left out
/// and reported.
/// </summary>
internal sealed class ListReader<T>(ObjectFormat<T> format)
    where T : class
{
    private readonly List<T> _items = [];
    private readonly List<UnreadableObject> _unreadable = [];
    private Position _position;
    private ListMeta? _metadata;
    private JsonReaderState _state = new(ApiJson.Reading);

    private enum Position
    {
        Start,
        Members,
        Items,
        End,
    }

    /// <exception cref="JsonException">The text is not a list.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public async Task<ListResult<T>> ReadAsync(Func<Memory<byte>, Task<int>> read)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(64 * 1024);
        try
        {
            var length = 0;
            while (await read(buffer.AsMemory(length)) is > 0 and var count)
            {
                length += count;
                var consumed = Decode(buffer.AsSpan(0, length));
                buffer.AsSpan(consumed, length - consumed).CopyTo(buffer);
                length -= consumed;
                if (length == buffer.Length) buffer = Grow(buffer);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        if (_position != Position.End) throw new JsonException("the list is incomplete");
        return new ListResult<T>(_items, _metadata?.ResourceVersion ?? "",
            string.IsNullOrEmpty(_metadata?.Continue) ? null : _metadata.Continue)
        {
            Unreadable = _unreadable,
        };
    }

    private static byte[] Grow(byte[] full)
    {
        if (full.Length >= WatchReader.LongestObject)
            throw new JsonException($"an item of the list is longer than {WatchReader.LongestObject} bytes");
        var larger = ArrayPool<byte>.Shared.Rent(full.Length * 2);
        full.CopyTo(larger, 0);
        ArrayPool<byte>.Shared.Return(full);
        return larger;
    }

    /// <summary>Decodes whatever is complete, and returns the number of bytes that are done with.</summary>
    private int Decode(ReadOnlySpan<byte> text)
    {
        if (_position == Position.End) return text.Length;
        var reader = new Utf8JsonReader(text, isFinalBlock: false, _state);
        var consumed = 0;
        while (_position != Position.End && TryDecodeNext(text, ref reader))
            (consumed, _state) = ((int)reader.BytesConsumed, reader.CurrentState);
        return consumed;
    }

    /// <summary>Decodes one object of the list, or one member of the list itself; false if it is not complete yet.</summary>
    private bool TryDecodeNext(ReadOnlySpan<byte> text, ref Utf8JsonReader reader)
    {
        if (!reader.Read()) return false;
        switch (_position)
        {
            case Position.Start:
                if (reader.TokenType != JsonTokenType.StartObject) throw new JsonException("a list must be an object");
                _position = Position.Members;
                return true;
            case Position.Members when reader.TokenType == JsonTokenType.EndObject:
                _position = Position.End;
                return true;
            case Position.Members:
                return TryDecodeMember(text, ref reader);
            case Position.Items when reader.TokenType == JsonTokenType.EndArray:
                _position = Position.Members;
                return true;
            default:
                var start = (int)reader.TokenStartIndex;
                if (!reader.TrySkip()) return false;
                Add(text[start..(int)reader.BytesConsumed]);
                return true;
        }
    }

    private bool TryDecodeMember(ReadOnlySpan<byte> text, ref Utf8JsonReader reader)
    {
        var (isItems, isMetadata) = (reader.ValueTextEquals("items"u8), reader.ValueTextEquals("metadata"u8));
        if (!reader.Read()) return false;
        if (isItems && reader.TokenType == JsonTokenType.StartArray)
        {
            _position = Position.Items;
            return true;
        }

        if (isItems && reader.TokenType != JsonTokenType.Null) throw new JsonException("items must be an array");
        var start = (int)reader.TokenStartIndex;
        if (!reader.TrySkip()) return false;
        if (isMetadata) _metadata = ReadMetadata(text[start..(int)reader.BytesConsumed]);
        return true;
    }

    private static ListMeta ReadMetadata(ReadOnlySpan<byte> json) =>
        json.Length > ObjectHead.LongestText || JsonValues.Exceed(json, JsonValues.Few)
        ? throw new JsonException("the metadata of the list is too large")
        : ApiJson.Deserialize<ListMeta>(json);

    private void Add(ReadOnlySpan<byte> json)
    {
        var item = ObjectHead.TryRead(json, format, out var unreadable);
        format.Listed?.Invoke(item, json.Length);
        if (item is not null && !format.DiscardsItems) _items.Add(item);
        if (item is null && (!format.DiscardsItems || _unreadable.Count == 0)) _unreadable.Add(unreadable!);
    }
}
