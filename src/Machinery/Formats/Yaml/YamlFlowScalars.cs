using System.Globalization;
using System.Text;

namespace MiniKube.Machinery.Formats.Yaml;

/// <summary>Reads plain and quoted scalars. In both, one line break stands for a space, and each further one for a line break.</summary>
internal static class YamlFlowScalars
{
    /// <param name="indent">The least indentation of further lines.</param>
    /// <param name="endsInNewLine">Whether the cursor has moved on to the line after the scalar.</param>
    public static string ReadPlain(YamlCursor at, int indent, bool inFlow, out bool endsInNewLine)
    {
        var text = new StringBuilder();
        var (length, line) = (0, at.Line);
        while (!at.AtDocumentMarker && at.Current != '#')
        {
            var start = at.Offset;
            while (!EndsWord(at, inFlow)) at.Skip();
            if (at.Offset == start) break;
            (length, line) = (text.Append(at.Since(start)).Length, at.Line);
            Fold(at, text, indent);
            if (!inFlow && at.Column < indent) break;
        }

        endsInNewLine = at.Line > line;
        return text.ToString(0, length);
    }

    /// <summary>Further lines may have any indentation.</summary>
    public static string ReadQuoted(YamlCursor at)
    {
        var text = new StringBuilder();
        var quote = at.Current;
        at.Skip();
        while (at.Current != quote || (quote == '\'' && at[1] == '\''))
        {
            if (at.AtDocumentMarker) throw at.Fault("found unexpected document indicator");
            if (at.AtEnd) throw at.Fault("found unexpected end of stream");
            if (at.IsSeparator(0))
            {
                Fold(at, text, indent: 0);
            }
            else if (quote == '"' && at.Current == '\\')
            {
                ReadEscape(at, text);
            }
            else
            {
                text.Append(at.Current);
                at.Skip(at.Current == quote ? 2 : 1);
            }
        }

        at.Skip();
        return text.ToString();
    }

    /// <summary>Unlike in Kubernetes, where it is an error, a word in a flow collection may contain a question mark.</summary>
    private static bool EndsWord(YamlCursor at, bool inFlow) => at.IsSeparator(0) || (at.Current == ':' && at.IsSeparator(1))
        || (inFlow && at.Current is ',' or '[' or ']' or '{' or '}');

    /// <summary>Moves over white space, and appends what it stands for.</summary>
    private static void Fold(YamlCursor at, StringBuilder text, int indent)
    {
        var blanks = at.Take(c => c is ' ' or '\t');
        if (!at.AtBreak)
        {
            text.Append(blanks);
            return;
        }

        var (first, length) = (at.TakeBreak(), text.Length);
        if (first != '\n') text.Append(first);
        AppendEmptyLines(at, text, indent);
        if (text.Length == length) text.Append(' ');
    }

    private static void AppendEmptyLines(YamlCursor at, StringBuilder text, int indent)
    {
        while (at.AtBlank || at.AtBreak)
        {
            if (at.Current == '\t' && at.Column < indent) throw at.Fault("found a tab character that violates indentation");
            if (at.AtBlank) at.Skip();
            else text.Append(at.TakeBreak());
        }
    }

    private static void ReadEscape(YamlCursor at, StringBuilder text)
    {
        // Unlike Kubernetes, accepts all escapes of JSON, also \/ and surrogate pairs: clients send JSON as the body of an apply.
        const string Names = "0abt\tnvfre \"'\\/N_LP";
        const string Meanings = "\0\a\b\t\t\n\v\f\r\e \"'\\/\u0085\u00A0\u2028\u2029";
        if (YamlCursor.IsBreak(at[1]))
        {
            at.Skip();
            at.TakeBreak();
            AppendEmptyLines(at, text, indent: 0);
        }
        else if (Names.IndexOf(at[1], StringComparison.Ordinal) is var index and >= 0)
        {
            text.Append(Meanings[index]);
            at.Skip(2);
        }
        else
        {
            var code = ReadCode(at);
            if (code is >= 0xD800 and < 0xDC00 && at.Current == '\\' && at[1] == 'u' && ReadCode(at) is var low and >= 0xDC00 and < 0xE000)
                code = (uint)char.ConvertToUtf32((char)code, (char)low);
            if (!Rune.TryCreate(code, out var rune)) throw at.Fault("found invalid Unicode character escape code");
            text.Append(rune);
        }
    }

    private static uint ReadCode(YamlCursor at)
    {
        var digits = at[1] switch { 'x' => 2, 'u' => 4, 'U' => 8, _ => throw at.Fault("found unknown escape character") };
        at.Skip(2);
        var start = at.Offset;
        for (; digits > 0; digits--, at.Skip())
        {
            if (!char.IsAsciiHexDigit(at.Current)) throw at.Fault("did not find expected hexdecimal number");
        }

        return uint.Parse(at.Since(start), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
    }
}
