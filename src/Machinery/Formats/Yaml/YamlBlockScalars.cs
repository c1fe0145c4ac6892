using System.Text;

namespace MiniKube.Machinery.Formats.Yaml;

/// <summary>Reads literal (<c>|</c>) and folded (<c>&gt;</c>) scalars.</summary>
internal static class YamlBlockScalars
{
    /// <param name="outerIndent">The indentation of the enclosing block; -1 if there is none.</param>
    public static string Read(YamlCursor at, int outerIndent)
    {
        var folds = at.Current == '>';
        var (chomping, increment) = ReadHeader(at);
        var (text, breaks) = (new StringBuilder(), new StringBuilder());
        var indent = increment == 0 ? 0 : Math.Max(outerIndent, 0) + increment;
        var widest = ReadEmptyLines(at, breaks, indent);
        if (indent == 0) indent = Math.Max(widest, Math.Max(outerIndent + 1, 1));
        var (lastMayFold, lastEnded) = (false, false);
        while (at.Column == indent && !at.AtEnd)
        {
            if (lastMayFold && !at.AtBlank && breaks[0] == '\n')
            {
                if (breaks.Length == 1) breaks[0] = ' ';
                else breaks.Remove(0, 1);
            }

            lastMayFold = folds && !at.AtBlank;
            text.Append(breaks).Append(at.TakeRestOfLine());
            breaks.Clear();
            lastEnded = at.AtBreak;
            ReadEmptyLines(at, breaks, indent);
        }

        if (chomping == '+') text.Append(breaks);
        else if (chomping != '-' && lastEnded) text.Append(breaks[0]);
        return text.ToString();
    }

    private static (char? Chomping, int Increment) ReadHeader(YamlCursor at)
    {
        char? chomping = null;
        var increment = 0;
        for (at.Skip(); ; at.Skip())
        {
            if (chomping is null && at.Current is '+' or '-') chomping = at.Current;
            else if (increment > 0 || !char.IsAsciiDigit(at.Current)) break;
            else increment = at.Current > '0' ? at.Current - '0' : throw at.Fault("found an indentation indicator equal to 0");
        }

        while (at.AtBlank) at.Skip();
        if (at.Current == '#') at.TakeRestOfLine();
        if (at.AtBreak) at.TakeBreak();
        else if (!at.AtEnd) throw at.Fault("did not find expected comment or line break");
        return (chomping, increment);
    }

    /// <summary>Collects line breaks and skips indentation, up to the next content.</summary>
    /// <param name="indent">0 if it is not yet known.</param>
    /// <returns>The widest indentation that was skipped.</returns>
    private static int ReadEmptyLines(YamlCursor at, StringBuilder breaks, int indent)
    {
        for (var widest = 0; ; breaks.Append(at.TakeBreak()))
        {
            for (; at.AtBlank && (indent == 0 || at.Column < indent); at.Skip())
            {
                if (at.Current == '\t') throw at.Fault("found a tab character where an indentation space is expected");
            }

            widest = Math.Max(widest, at.Column);
            if (!at.AtBreak) return widest;
        }
    }
}
