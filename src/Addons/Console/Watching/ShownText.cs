using MiniKube.Machinery.Limits;

namespace MiniKube.Addons.Console.Watching;

/// <summary>Text written by users and nodes can be megabytes long. The console keeps and sends only its beginning.</summary>
internal static class ShownText
{
    private const int Longest = 1024;

    private static readonly Limit Length = new("console-text-length", Longest, "characters")
    {
        Rule = "A text of an Event or a status, as the console keeps and shows it. The rest is cut off.",
        InKubernetes = "There is no console.",
    };

    public static string Of(string text)
    {
        if (text.Length <= Longest) return text;
        Length.Touched();
        return $"{text.AsSpan(0, char.IsHighSurrogate(text[Longest - 1]) ? Longest - 1 : Longest)}…";
    }
}
