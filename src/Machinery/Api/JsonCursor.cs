using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Text;
using System.Text.Json;

namespace MiniKube.Machinery.Api;

/// <summary>Finds the tokens of JSON that is known to be valid, such as that of the caches. It is much faster than
/// <see cref="Utf8JsonReader"/>, because it checks nothing. The name of a member is a string token.</summary>
internal ref struct JsonCursor(ReadOnlySpan<byte> json)
{
    private const int VectorBytes = 16;

    private readonly ReadOnlySpan<byte> _json = json;
    private int _start;
    private int _end;

    /// <summary>Whether the current string contains a backslash.</summary>
    private bool _isEscaped;

    public JsonTokenType Type { get; private set; }

    /// <summary>The text of the current token; after <see cref="Skip"/>, that of the whole value.</summary>
    public readonly ReadOnlySpan<byte> Token => _json[_start.._end];

    /// <summary>The value of the current string, in UTF-8.</summary>
    public readonly ReadOnlySpan<byte> Text => _isEscaped ? Unescaped() : _json[(_start + 1)..(_end - 1)];

    /// <exception cref="IndexOutOfRangeException">The text has ended.</exception>
    public JsonTokenType Next()
    {
        ReadOnlySpan<byte> json = _json;
        int at = _end;
        while (json[at] is (byte)',' or (byte)':' or <= (byte)' ')
            at++;
        (_start, _end) = (at, at + 1);
        if (json[at] == '"')
        {
            _end = EndOfString(at + 1);
            return Type = JsonTokenType.String;
        }
        return Type = json[at] switch
        {
            (byte)'{' => JsonTokenType.StartObject,
            (byte)'}' => JsonTokenType.EndObject,
            (byte)'[' => JsonTokenType.StartArray,
            (byte)']' => JsonTokenType.EndArray,
            (byte)'t' => Word(JsonTokenType.True),
            (byte)'f' => Word(JsonTokenType.False),
            (byte)'n' => Word(JsonTokenType.Null),
            _ => Word(JsonTokenType.Number),
        };
    }

    /// <summary>Moves to the end of the current value.</summary>
    public void Skip()
    {
        if (Type is JsonTokenType.StartObject or JsonTokenType.StartArray)
            _end = JsonNesting.EndOf(_json, _end);
    }

    /// <summary>A reader at the current token, to convert its value.</summary>
    public readonly Utf8JsonReader Reader()
    {
        var reader = new Utf8JsonReader(Token);
        reader.Read();
        return reader;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private readonly byte[] Unescaped() => Encoding.UTF8.GetBytes(Reader().GetString()!);

    private JsonTokenType Word(JsonTokenType type)
    {
        while (_end < _json.Length && _json[_end] is > (byte)' ' and not ((byte)',' or (byte)'}' or (byte)']'))
            _end++;
        return type;
    }

    /// <returns>The position after the closing quote.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int EndOfString(int at)
    {
        ReadOnlySpan<byte> json = _json;
        _isEscaped = false;
        while (true)
        {
            if (at <= json.Length - VectorBytes)
            {
                var bytes = Vector128.LoadUnsafe(in json[at]);
                uint found = (Vector128.Equals(bytes, Vector128.Create((byte)'"')) | Vector128.Equals(bytes, Vector128.Create((byte)'\\')))
                    .ExtractMostSignificantBits();
                at += System.Numerics.BitOperations.TrailingZeroCount(found | (1u << (VectorBytes - 1)));
            }
            byte next = json[at++];
            if (next == '"')
                return at;
            if (next != '\\')
                continue;
            _isEscaped = true;
            at++;
        }
    }
}
