using System.Buffers.Text;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>
/// The formats of strings that schemas of custom resources can demand. Formats that are not known here are not checked, as in Kubernetes.
/// </summary>
internal static class ValueFormats
{
    private static readonly Regex Duration = new(@"^([+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|ms|s|m|h))+\z|^0\z",
        RegexOptions.NonBacktracking);
    private static readonly Regex Mac = new(@"^([0-9A-Fa-f]{2}[:-]){5}[0-9A-Fa-f]{2}\z", RegexOptions.NonBacktracking);
    private static readonly Regex Email = new(@"^[^@\s<>]+@[^@\s<>]+\z", RegexOptions.NonBacktracking);
    private static readonly Regex HostName =
        new(@"^([A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\.)*[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\.?\z",
            RegexOptions.NonBacktracking);
    private static readonly Regex Color = new(@"^#?([0-9A-Fa-f]{3}|[0-9A-Fa-f]{6})\z", RegexOptions.NonBacktracking);

    public static bool Fits(string text, string format) => format switch
    {
        "date-time" or "datetime" =>
            text.Length >= 20 && text[10] is 'T' or 't' && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out _),
        "date" => DateOnly.TryParseExact(text, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _),
        "duration" => Duration.IsMatch(text),
        "byte" => Base64.IsValid(text),
        "ipv4" => IPAddress.TryParse(text, out var v4) && v4.ToString() == text && !text.Contains(':', StringComparison.Ordinal),
        "ipv6" => text.Contains(':', StringComparison.Ordinal) && !text.AsSpan().ContainsAny('%', '[') && IPAddress.TryParse(text, out _),
        "cidr" => IsNetwork(text),
        "uuid" or "uuid3" or "uuid4" or "uuid5" => Guid.TryParseExact(text, "D", out _) && (format.Length == 4 || text[14] == format[4]),
        "mac" => Mac.IsMatch(text),
        "email" => Email.IsMatch(text),
        "hostname" => text.Length <= 255 && HostName.IsMatch(text),
        "uri" => text.StartsWith('/') || Uri.TryCreate(text, UriKind.Absolute, out _),
        "hexcolor" => Color.IsMatch(text),
        _ => true,
    };

    private static bool IsNetwork(string text)
    {
        var slash = text.IndexOf('/', StringComparison.Ordinal);
        return slash > 0 && (Fits(text[..slash], "ipv4") || Fits(text[..slash], "ipv6"))
            && int.TryParse(text.AsSpan(slash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            && length <= (text.Contains(':', StringComparison.Ordinal) ? 128 : 32);
    }
}
