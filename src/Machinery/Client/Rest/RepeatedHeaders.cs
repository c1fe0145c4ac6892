using System.Text;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Sends a header several times. Kubernetes reads one group from each <c>Impersonate-Group</c> line, but the platform joins the
/// values of a name with commas. So they become one value, whose encoding starts a new line for each. This requires HTTP/1.1.</summary>
internal static class RepeatedHeaders
{
    /// <summary>Not ASCII, so a handler without <see cref="EncodingOf"/> fails instead of sending a wrong value.</summary>
    private const char LineBreak = '\u2028';

    private static readonly LineEncoding Lines = new();

    /// <summary>One value for each name.</summary>
    /// <exception cref="KubeConfigException">A value has a character that would end its line.</exception>
    public static (string Name, string Value)[] Combine(IEnumerable<(string Name, string Value)> headers) =>
    [
        .. headers.GroupBy(h => h.Name, h => Checked(h.Name, h.Value), StringComparer.OrdinalIgnoreCase)
            .Select(values => (values.Key, string.Join($"{LineBreak}{values.Key}: ", values))),
    ];

    public static bool HasSeveralLines(string value) => value.Contains(LineBreak, StringComparison.Ordinal);

    /// <summary>UTF-8 with line breaks for the headers of impersonation, and null for others.</summary>
    public static Encoding? EncodingOf(string name) => name.StartsWith("Impersonate-", StringComparison.Ordinal) ? Lines : null;

    private static string Checked(string name, string value) => value.Any(c => c is (< ' ' and not '\t') or '\x7f' or LineBreak)
        ? throw new KubeConfigException($"invalid header field value for \"{name}\"")
        : value;

    private sealed class LineEncoding : Encoding
    {
        public override int GetByteCount(char[] chars, int index, int count) => UTF8.GetByteCount(Text(chars, index, count));

        public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
            UTF8.GetBytes(Text(chars, charIndex, charCount), bytes.AsSpan(byteIndex));

        public override int GetCharCount(byte[] bytes, int index, int count) => UTF8.GetCharCount(bytes, index, count);

        public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
            UTF8.GetChars(bytes, byteIndex, byteCount, chars, charIndex);

        public override int GetMaxByteCount(int charCount) => UTF8.GetMaxByteCount(charCount);

        public override int GetMaxCharCount(int byteCount) => UTF8.GetMaxCharCount(byteCount);

        private static string Text(char[] chars, int index, int count) =>
            new string(chars, index, count).Replace($"{LineBreak}", "\r\n", StringComparison.Ordinal);
    }
}
