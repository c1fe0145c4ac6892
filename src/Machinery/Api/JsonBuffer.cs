using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api;

/// <summary>A writer of compact JSON and its memory. After it is disposed of, the thread reuses it.</summary>
public sealed class JsonBuffer : IDisposable
{
    private const int LargestReused = 128 * 1024;

    [ThreadStatic]
    private static JsonBuffer? _spare;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    private JsonBuffer() => Writer = new(_bytes, Options);

    /// <summary>Compact, with only the escapes that JSON requires.</summary>
    public static JsonWriterOptions Options => new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    public Utf8JsonWriter Writer { get; }

    /// <summary>Valid until the buffer is disposed of.</summary>
    public ReadOnlySpan<byte> Written
    {
        get
        {
            Writer.Flush();
            return _bytes.WrittenSpan;
        }
    }

    public static JsonBuffer Rent()
    {
        var buffer = _spare ?? new JsonBuffer();
        _spare = null;
        return buffer;
    }

    /// <summary>A buffer that contains the text of a node.</summary>
    public static JsonBuffer Of(JsonNode node)
    {
        var buffer = Rent();
        node.WriteTo(buffer.Writer);
        return buffer;
    }

    public void Dispose()
    {
        Writer.Reset();
        _bytes.ResetWrittenCount();
        if (_bytes.Capacity <= LargestReused) _spare = this;
        else Writer.Dispose();
    }
}
