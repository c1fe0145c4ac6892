using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace MiniKube.Machinery.Api;

/// <summary>Finds the end of an object or a list in valid JSON, by counting the brackets outside of strings.</summary>
internal struct JsonNesting
{
    private const int BlockBytes = 16;

    /// <summary>The bit in which a square bracket differs from a curly one.</summary>
    private const byte CurlyBit = '{' - '[';

    private int _depth;
    private bool _isInString;

    /// <param name="at">The position after the opening bracket.</param>
    /// <returns>The position after the closing bracket.</returns>
    public static int EndOf(ReadOnlySpan<byte> json, int at)
    {
        var nesting = new JsonNesting { _depth = 1 };
        while (nesting._depth > 0)
        {
            var isPassed = at <= json.Length - BlockBytes && nesting.TryPass(Vector128.Create(json[at..]));
            at = isPassed ? at + BlockBytes : nesting.PassBytes(json, at);
        }

        return at;
    }

    /// <summary>Passes a whole block, with a bit for each of its bytes.</summary>
    /// <returns>False if the value may end in it, or if a backslash comes last or before another one.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryPass(Vector128<byte> block)
    {
        var backslashes = Find(block, '\\');
        var escaped = backslashes << 1;
        if ((escaped & (backslashes | (1u << BlockBytes))) != 0) return false;

        // A byte is in a string if an odd number of quotes comes before it.
        var inString = (Find(block, '"') & ~escaped) ^ (_isInString ? 1u : 0u);
        inString ^= inString << 1;
        inString ^= inString << 2;
        inString ^= inString << 4;
        inString ^= inString << 8;

        var curly = block | Vector128.Create(CurlyBit);
        var closed = BitOperations.PopCount(Find(curly, '}') & ~inString);
        if (closed >= _depth) return false;
        _depth += BitOperations.PopCount(Find(curly, '{') & ~inString) - closed;
        _isInString = (inString & (1u << (BlockBytes - 1))) != 0;
        return true;
    }

    /// <summary>Passes a block byte by byte, unless the value ends in it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int PassBytes(ReadOnlySpan<byte> json, int at)
    {
        for (var end = at + BlockBytes; at < end && _depth > 0; at++)
        {
            var next = json[at];
            if (next == '"') _isInString = !_isInString;
            else if (next == '\\') at++;
            else if (!_isInString && (next | CurlyBit) == '{') _depth++;
            else if (!_isInString && (next | CurlyBit) == '}') _depth--;
        }

        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint Find(Vector128<byte> block, char value) =>
        Vector128.Equals(block, Vector128.Create((byte)value)).ExtractMostSignificantBits();
}
