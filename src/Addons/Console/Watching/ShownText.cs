namespace MiniKube.Addons.Console.Watching;

/// <summary>Text written by users and nodes can be megabytes long. The console keeps and sends only its beginning.</summary>
internal static class ShownText
{
    private const int Longest = 1024;

    public static string Of(string text) =>
        text.Length <= Longest ? text : $"{text.AsSpan(0, char.IsHighSurrogate(text[Longest - 1]) ? Longest - 1 : Longest)}…";
}
