namespace MiniKube.Machinery.Client.Rest;

/// <summary>Finds the end of a JSON object that arrives in parts, without keeping or validating them. The first part begins after the
/// opening brace.</summary>
internal sealed class JsonObjectScanner
{
    private int _depth = 1;
    private bool _isInString;
    private bool _isEscaped;

    /// <returns>The index of the closing brace, or -1 if it is not in this part.</returns>
    public int FindEnd(ReadOnlySpan<byte> part)
    {
        for (var i = 0; i < part.Length; i++)
        {
            if (_isEscaped) _isEscaped = false;
            else if (part[i] == '"') _isInString = !_isInString;
            else if (_isInString) _isEscaped = part[i] == '\\';
            else if (part[i] == '{') _depth++;
            else if (part[i] == '}' && --_depth == 0) return i;
        }

        return -1;
    }
}
