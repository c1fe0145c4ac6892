namespace MiniKube.Machinery.Api.Errors;

/// <summary>Truncates long error messages without splitting surrogate pairs.</summary>
public static class LongText
{
    internal const int Longest = 4096;

    /// <summary>A message that quotes a long text, without its middle: the reason can be at either end.</summary>
    public static string Shorten(string message, int length = Longest) => message.Length <= 2 * length
        ? message
        : Cut(message, length) + message[^(char.IsLowSurrogate(message[^length]) ? length - 1 : length)..];

    internal static string Cut(string text, int length = Longest) =>
        text.Length > length ? text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)] + "..." : text;
}
