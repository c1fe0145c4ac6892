using System.Buffers;
using System.Text.Json;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>
/// Decodes a list while it arrives, so that little more of its text is in memory than one object. An object that cannot be decoded, or is
/// too long, is left out and reported, unless <see cref="ObjectFormat{T}.KeptUnreadable"/> is set.
/// </summary>
internal sealed class ListReader<T>(ObjectFormat<T> format)
    where T : class
{
    private const int LongestSkipped = 8 * WatchReader.LongestObject;

    private readonly List<T> _items = [];
    private readonly List<UnreadableObject> _unreadable = [];
    private Position _position;
    private ListMeta? _metadata;
    private ObjectHead? _skipped;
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
                // An unfinished item is scanned again from its start, so that must not happen after each small read.
                if ((length += count) < buffer.Length) continue;
                length = DecodeAndRemove(buffer.AsSpan());
                if (length > buffer.Length / 2 && buffer.Length < WatchReader.LongestObject) buffer = Grow(buffer);
                else if (length == buffer.Length) length = await SkipItemAsync(buffer, read);
            }

            DecodeAndRemove(buffer.AsSpan(0, length));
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
        var larger = ArrayPool<byte>.Shared.Rent(full.Length * 2);
        full.CopyTo(larger, 0);
        ArrayPool<byte>.Shared.Return(full);
        return larger;
    }

    /// <summary>Reads to the end of the item that fills the buffer, and replaces it with an empty one. A user of an aggregated API can
    /// create such an item, because escaping makes some characters six times as long.</summary>
    /// <returns>The length of the text in the buffer.</returns>
    private async Task<int> SkipItemAsync(byte[] buffer, Func<Memory<byte>, Task<int>> read)
    {
        var start = buffer.AsSpan(0, 1024).IndexOfAnyExcept(", \t\r\n"u8);
        if (_position != Position.Items || start < 0 || buffer[start] != '{') throw new JsonException(TooLong());
        _skipped = ObjectHead.Of(buffer.AsSpan(start));
        var (scanner, rest) = (new JsonObjectScanner(), buffer.AsMemory(start + 1));
        for (var (count, total) = (rest.Length, 0); count > 0 && (total += count) < LongestSkipped; count = await read(rest))
        {
            if (scanner.FindEnd(rest.Span[..count]) is not (>= 0 and var end)) continue;
            rest[end..count].CopyTo(rest);
            return DecodeAndRemove(buffer.AsSpan(0, start + 1 + count - end));
        }

        throw new JsonException(TooLong());
    }

    /// <summary>Decodes whatever is complete, moves the rest to the start, and returns its length.</summary>
    private int DecodeAndRemove(Span<byte> text)
    {
        var reader = new Utf8JsonReader(text, isFinalBlock: false, _state);
        var consumed = 0;
        while (_position != Position.End && TryDecodeNext(text, ref reader))
            (consumed, _state) = ((int)reader.BytesConsumed, reader.CurrentState);
        if (_position == Position.End) return 0;
        text[consumed..].CopyTo(text);
        return text.Length - consumed;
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
        var (isItems, isMetadata) = (reader.ValueSpan.SequenceEqual("items"u8), reader.ValueSpan.SequenceEqual("metadata"u8));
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

    private static string TooLong() =>
        ResponseLimits.ObjectBytes.Refuse($"an item of the list is longer than {WatchReader.LongestObject} bytes");

    private static ListMeta ReadMetadata(ReadOnlySpan<byte> json) =>
        json.Length > ObjectHead.LongestText || JsonValues.Exceed(json, JsonValues.Few)
        ? throw new JsonException(ResponseLimits.VersionBytes.Refuse("the metadata of the list is too large"))
        : ApiJson.Deserialize<ListMeta>(json);

    private void Add(ReadOnlySpan<byte> json)
    {
        var item = _skipped is null
            ? ObjectHead.TryRead(json, format, out var unreadable)
            : _skipped.Substitute(format, TooLong(), out unreadable);
        format.Listed?.Invoke(item, _skipped is null ? json.Length : WatchReader.LongestObject);
        _skipped = null;
        if (item is not null && !format.DiscardsItems) _items.Add(item);
        if (item is null && (!format.DiscardsItems || _unreadable.Count == 0)) _unreadable.Add(unreadable!);
    }
}
