namespace MiniKube.Addons.Console.Watching;

/// <summary>Texts that users and nodes write can have megabytes. The console keeps and sends only their beginning.</summary>
internal static class ShownText
{
    private const int Longest = 1024;

    public static string Of(string text) =>
        text.Length <= Longest ? text : $"{text.AsSpan(0, char.IsHighSurrogate(text[Longest - 1]) ? Longest - 1 : Longest)}…";
}
