namespace MiniKube.Machinery.Api.Errors;

/// <summary>Truncates long error messages without splitting surrogate pairs.</summary>
public static class LongText
{
    internal const int Longest = 4096;

    /// <summary>A message that quotes a long text, without its middle: the reason can be at either end.</summary>
    public static string Shorten(string message) => message.Length <= 2 * Longest
        ? message
        : Cut(message) + message[^(char.IsLowSurrogate(message[^Longest]) ? Longest - 1 : Longest)..];

    internal static string Cut(string text) =>
        text.Length > Longest ? text[..(char.IsHighSurrogate(text[Longest - 1]) ? Longest - 1 : Longest)] + "..." : text;
}
