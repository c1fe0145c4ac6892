namespace MiniKube.Machinery.Api.Cel.Syntax;

/// <summary>Cuts the text into tokens. Invalid text is reported and skipped.</summary>
internal sealed class Lexer(string text, Action<int, string> report)
{
    private static readonly string[] Symbols =
        ["&&", "||", "==", "!=", "<=", ">=", "<", ">", "+", "-", "*", "/", "%", "!", "?", ":", ",", ".", "(", ")", "[", "]", "{", "}"];

    private int _at;

    public static List<Token> Read(string text, Action<int, string> report) => new Lexer(text, report).Read();

    private List<Token> Read()
    {
        var tokens = new List<Token>();
        while (true)
        {
            SkipBlanks();
            var start = _at;
            if (start == text.Length)
            {
                tokens.Add(new Token(TokenKind.End, text, start, 0));
                return tokens;
            }

            if (Next() is { } kind)
            {
                tokens.Add(new Token(kind, text, start, _at - start));
                continue;
            }

            _at = Math.Max(_at, start + (char.IsHighSurrogate(text[start]) && start + 1 < text.Length ? 2 : 1));
            report(start, $"Syntax error: token recognition error at: '{text[start.._at]}'");
        }
    }

    private void SkipBlanks()
    {
        while (_at < text.Length)
        {
            if (text[_at] is ' ' or '\t' or '\n' or '\r' or '\f')
            {
                _at++;
            }
            else if (text.AsSpan(_at).StartsWith("//"))
            {
                var end = text.IndexOf('\n', _at);
                _at = end < 0 ? text.Length : end;
            }
            else
            {
                return;
            }
        }
    }

    /// <summary>Null where no token begins here.</summary>
    private TokenKind? Next()
    {
        var c = text[_at];
        if (StringPrefix() is { } prefix) return ReadString(prefix);
        if (char.IsAsciiLetter(c) || c == '_') return ReadWord();
        if (char.IsAsciiDigit(c) || (c == '.' && _at + 1 < text.Length && char.IsAsciiDigit(text[_at + 1]))) return ReadNumber();
        if (c == '`') return ReadQuotedIdentifier();
        foreach (var symbol in Symbols)
        {
            if (!text.AsSpan(_at).StartsWith(symbol)) continue;
            _at += symbol.Length;
            return TokenKind.Symbol;
        }

        return null;
    }

    private TokenKind ReadWord()
    {
        var start = _at;
        while (_at < text.Length && (char.IsAsciiLetterOrDigit(text[_at]) || text[_at] == '_')) _at++;
        return text.AsSpan(start, _at - start) is "in" or "true" or "false" or "null" ? TokenKind.Symbol : TokenKind.Identifier;
    }

    private TokenKind? ReadQuotedIdentifier()
    {
        var end = _at + 1;
        while (end < text.Length && (char.IsAsciiLetterOrDigit(text[end]) || text[end] is '_' or '.' or '-' or '/' or ' ')) end++;
        if (end == text.Length || text[end] != '`' || end == _at + 1) return null;
        _at = end + 1;
        return TokenKind.QuotedIdentifier;
    }

    private TokenKind ReadNumber()
    {
        var kind = TokenKind.Int;
        if (text.AsSpan(_at).StartsWith("0x") && _at + 2 < text.Length && char.IsAsciiHexDigit(text[_at + 2]))
        {
            _at += 2;
            while (_at < text.Length && char.IsAsciiHexDigit(text[_at])) _at++;
        }
        else
        {
            SkipDigits();
            if (_at + 1 < text.Length && text[_at] == '.' && char.IsAsciiDigit(text[_at + 1]))
            {
                _at++;
                SkipDigits();
                kind = TokenKind.Double;
            }

            if (SkipExponent()) kind = TokenKind.Double;
        }

        if (kind == TokenKind.Double || _at == text.Length || text[_at] is not ('u' or 'U')) return kind;
        _at++;
        return TokenKind.Uint;
    }

    private void SkipDigits()
    {
        while (_at < text.Length && char.IsAsciiDigit(text[_at])) _at++;
    }

    private bool SkipExponent()
    {
        if (_at == text.Length || text[_at] is not ('e' or 'E')) return false;
        var digits = _at + 1;
        if (digits < text.Length && text[digits] is '+' or '-') digits++;
        if (digits >= text.Length || !char.IsAsciiDigit(text[digits])) return false;
        _at = digits;
        SkipDigits();
        return true;
    }

    /// <summary>The length of <c>b</c>, <c>r</c> or both before a quote; null where no string begins.</summary>
    private int? StringPrefix()
    {
        var length = 0;
        if (text[_at] is 'b' or 'B') length++;
        if (_at + length < text.Length && text[_at + length] is 'r' or 'R') length++;
        return _at + length < text.Length && text[_at + length] is '"' or '\'' ? length : null;
    }

    private TokenKind? ReadString(int prefix)
    {
        var kind = text[_at] is 'b' or 'B' ? TokenKind.Bytes : TokenKind.String;
        var isRaw = prefix > 0 && text[_at + prefix - 1] is 'r' or 'R';
        var quote = text[_at + prefix];
        var start = _at + prefix;
        var isLong = text.AsSpan(start).StartsWith(new string(quote, 3));
        // Where the end is missing, all that was read is skipped: the rest of the line, or of the text.
        for (_at = start + (isLong ? 3 : 1); _at < text.Length; _at++)
        {
            if (text[_at] == '\\' && !isRaw)
            {
                _at++;
            }
            else if (text[_at] == quote && (!isLong || text.AsSpan(_at).StartsWith(new string(quote, 3))))
            {
                _at += isLong ? 3 : 1;
                return kind;
            }
            else if (!isLong && text[_at] is '\n' or '\r')
            {
                return null;
            }
        }

        _at = text.Length;
        return null;
    }
}
