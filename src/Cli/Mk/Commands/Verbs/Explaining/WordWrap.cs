using System.Text.RegularExpressions;

namespace MiniKube.Cli.Mk.Commands.Verbs.Explaining;

/// <summary>Breaks lines between words, where kubectl breaks them.</summary>
internal static partial class WordWrap
{
    public static IEnumerable<string> Lines(string text, int width) => text.Split('\n').SelectMany(line => Break(line, width));

    private static IEnumerable<string> Break(string text, int width)
    {
        var line = "";
        foreach (Match found in SpaceAndWord().Matches(text))
        {
            var (space, word) = (found.Groups[1].Value, found.Groups[2].Value);
            // A word is moved to the next line only if one of its first width - 1 characters would be beyond the margin.
            if (Length(line) + Length(space) + Math.Min(Length(word), width - 1) <= width)
            {
                line += space + word;
            }
            else if (word.Length > 0)
            {
                yield return line;
                line = word;
            }
        }

        yield return line;
    }

    private static int Length(string text) => text.Length - text.Count(char.IsLowSurrogate);

    [GeneratedRegex(@"([\s-[\u00A0]]*)([\S\u00A0]*)")]
    private static partial Regex SpaceAndWord();
}
