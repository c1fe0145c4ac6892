using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Decodes a watch, which sends one JSON event per line.</summary>
internal static class WatchReader
{
    /// <summary>In an event or a list. Aggregated API servers can send more than the store would hold.</summary>
    internal const int LongestObject = 4 * ApiLimits.ObjectBytes;

    private const int LongestType = 64;

    /// <param name="report">Called for each object that cannot be decoded and that the format does not keep. Its deletion is reported
    /// nevertheless. Any other change of it becomes a bookmark, so that its last known state stays valid and the watch resumes
    /// after it.</param>
    /// <exception cref="StatusException">The server sent an ERROR event.</exception>
    /// <exception cref="JsonException">A line is not an event, or is too long.</exception>
    public static async IAsyncEnumerable<WatchEvent<T>> ReadAsync<T>(Stream stream, ObjectFormat<T> format,
        Action<UnreadableObject> report, [EnumeratorCancellation] CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        var reader = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 16 * 1024, leaveOpen: true));
        long scanned = 0;
        try
        {
            while (true)
            {
                var result = await reader.ReadAsync(cancellationToken);
                var buffer = result.Buffer;
                while (TakeLine(ref buffer, ref scanned, out var line))
                {
                    await SchedulerTurn.YieldAsync();
                    cancellationToken.ThrowIfCancellationRequested();
                    if (!line.IsEmpty) yield return Parse(line, format, report);
                }

                if (buffer.Length > LongestObject)
                    throw new JsonException(ResponseLimits.ObjectBytes.Refuse($"a watch event is longer than {LongestObject} bytes"));

                // A line that the end of the stream cuts off is not an event. The watch resumes before it.
                reader.AdvanceTo(buffer.Start, buffer.End);
                if (result.IsCompleted) yield break;
            }
        }
        finally
        {
            await reader.CompleteAsync();
        }
    }

    /// <param name="scanned">How many bytes at the start of the buffer are known to contain no line break.</param>
    private static bool TakeLine(ref ReadOnlySequence<byte> buffer, ref long scanned, out ReadOnlySequence<byte> line)
    {
        if (buffer.Slice(scanned).PositionOf((byte)'\n') is not { } end)
        {
            scanned = buffer.Length;
            line = default;
            return false;
        }

        scanned = 0;
        line = buffer.Slice(0, end);
        buffer = buffer.Slice(buffer.GetPosition(1, end));
        return true;
    }

    private static WatchEvent<T> Parse<T>(ReadOnlySequence<byte> line, ObjectFormat<T> format, Action<UnreadableObject> report)
        where T : class, IKubeObject
    {
        var (type, json) = Split(line);
        if (type == "ERROR" && json.Length > RawClient.MaxErrorBytes)
            throw new JsonException(
                ResponseLimits.ErrorBytes.Refuse($"the error of a watch is longer than {RawClient.MaxErrorBytes} bytes"));
        var body = json.IsSingleSegment ? json.FirstSpan : json.ToArray();
        return type switch
        {
            "ADDED" => Event(WatchEventType.Added, body, format, report),
            "MODIFIED" => Event(WatchEventType.Modified, body, format, report),
            "DELETED" => Event(WatchEventType.Deleted, body, format, report),
            "BOOKMARK" => Event(WatchEventType.Bookmark, body, format, report),
            "ERROR" => throw new StatusException(StatusReader.Read(body)),
            _ => throw new JsonException($"unknown watch event type \"{type}\""),
        };
    }

    private static (string? Type, ReadOnlySequence<byte> Body) Split(ReadOnlySequence<byte> line)
    {
        string? type = null;
        var body = ReadOnlySequence<byte>.Empty;
        var reader = new Utf8JsonReader(line, ApiJson.Reading);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject) throw new JsonException("a watch event must be an object");
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var member = ShortText(ref reader);
            reader.Read();
            var start = reader.TokenStartIndex;
            if (member == "type" && reader.TokenType == JsonTokenType.String) type = ShortText(ref reader);
            reader.Skip();
            if (member == "object") body = line.Slice(start, reader.BytesConsumed - start);
        }

        return (type, body);
    }

    /// <summary>Returns null if the text is too long. Does not unescape it, because an invalid escape sequence would throw.</summary>
    private static string? ShortText(ref Utf8JsonReader reader) => reader.HasValueSequence
        ? reader.ValueSequence.Length <= LongestType ? Encoding.UTF8.GetString(reader.ValueSequence) : null
        : reader.ValueSpan.Length <= LongestType ? Encoding.UTF8.GetString(reader.ValueSpan) : null;

    private static WatchEvent<T> Event<T>(WatchEventType type, ReadOnlySpan<byte> body, ObjectFormat<T> format,
        Action<UnreadableObject> report)
        where T : class, IKubeObject
    {
        if (ObjectHead.TryRead(body, format, out var unreadable) is { } item) return new WatchEvent<T>(type, item);
        report(unreadable!);
        return new WatchEvent<T>(type == WatchEventType.Deleted ? type : WatchEventType.Bookmark, ObjectHead.Of(body).As(format))
        {
            IsUnreadable = true,
        };
    }
}
