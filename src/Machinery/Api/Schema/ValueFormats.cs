using System.Buffers.Text;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Cel.Libraries;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>
/// The formats of strings that schemas of custom resources can demand. Formats that are not known here are not checked, as in Kubernetes.
/// </summary>
public static partial class ValueFormats
{
    private const string Atom = @"[^\s\x00-\x1f\x7f""(),.:;<>@\[\\\]]+";

    private static readonly Regex Mac = new(@"^(X((:X){5}|(:X){7}|(:X){19}|(-X){5}|(-X){7}|(-X){19})|XX((\.XX){2,3}|(\.XX){9}))\z"
        .Replace("X", "[0-9A-Fa-f]{2}", StringComparison.Ordinal), RegexOptions.NonBacktracking);
    private static readonly Regex Email =
        new(@"^(M|(A|[ .]|""[^""\r\n]*"")*<M>)\z".Replace("M", @"A(\.A)*@A(\.A)*", StringComparison.Ordinal)
            .Replace("A", Atom, StringComparison.Ordinal), RegexOptions.NonBacktracking);
    private static readonly Regex Color = new(@"^#?([0-9A-Fa-f]{3}|[0-9A-Fa-f]{6})\z", RegexOptions.NonBacktracking);

    public static bool IsKnown(string format) => Check("", format) is not null;

    public static bool Fits(string text, string format) => Check(text, format) ?? true;

    /// <summary>The parsers of .NET accept more than those of clients do, so the form of the text is checked as well.</summary>
    /// <returns>Null if the format is unknown.</returns>
    private static bool? Check(string text, string format) => format switch
    {
        "date-time" or "datetime" => Rfc3339().IsMatch(text) && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out _),
        "date" => DateOnly.TryParseExact(text, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _),
        "duration" => GoDuration.TryParseNanoseconds(text, out _) || WordDuration.TryParse(text, out _),
        "byte" => text.Length > 0 && Base64.IsValid(text) && !text.AsSpan().ContainsAny(" \t\r\n"),
        "ipv4" => text.Contains('.', StringComparison.Ordinal) && IsLenientAddress(text),
        "ipv6" => text.Contains(':', StringComparison.Ordinal) && !text.AsSpan().ContainsAny('%', '[') && IPAddress.TryParse(text, out _),
        "cidr" => IsNetwork(text),
        "uuid" or "uuid3" or "uuid4" or "uuid5" => Uuid().IsMatch(text) && text.Replace("-", "", StringComparison.Ordinal) is var hex
            && (format.Length == 4 || hex[12] == format[4])
            && (format is "uuid" or "uuid3" || "89abAB".Contains(hex[16], StringComparison.Ordinal)),
        "mac" => Mac.IsMatch(text),
        "email" => Email.IsMatch(text),
        "hostname" => Encoding.UTF8.GetByteCount(text) <= 255 && IsHostName(text.Split('.')),
        "uri" => UrlParts.IsValid(text),
        "hexcolor" => Color.IsMatch(text),
        "rgbcolor" => Rgb().IsMatch(text),
        "bsonobjectid" => text.Length == 24 && text.All(char.IsAsciiHexDigit),
        "ssn" => Ssn().IsMatch(text),
        "isbn" or "isbn10" or "isbn13" => IsIsbn(text.Where(c => c is not ('-' or ' ')).ToArray(), format),
        "creditcard" => IsCardNumber(text.Where(char.IsAsciiDigit).Reverse().ToArray()),
        "k8s-short-name" => NameRules.Dns1123Label(text) is null,
        "k8s-long-name" => NameRules.Dns1123Subdomain(text) is null,
        "password" => true,
        _ => null,
    };

    [GeneratedRegex(@"^[0-9]{4}-[0-9]{2}-[0-9]{2}[Tt][0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?([Zz]|[+-][0-9]{2}:[0-9]{2})\z")]
    private static partial Regex Rfc3339();

    [GeneratedRegex(@"^[0-9A-Fa-f]{8}(-?[0-9A-Fa-f]{4}){3}-?[0-9A-Fa-f]{12}\z")]
    private static partial Regex Uuid();

    [GeneratedRegex(@"^rgb\(( *(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9]) *(,|\)\z)){3}(?<=\))")]
    private static partial Regex Rgb();

    [GeneratedRegex(@"^[0-9]{3}[- ]?[0-9]{2}[- ]?[0-9]{4}\z")]
    private static partial Regex Ssn();

    /// <summary>As in Kubernetes, a top-level domain has only letters, and a single label can have a hyphen only in second place.</summary>
    private static bool IsHostName(string[] labels) => labels.All(IsHostLabel) && (labels is [var single]
        ? single.EnumerateRunes().Skip(2).All(c => c.Value != '-')
        : !labels.Any(l => l.EndsWith('-')) && labels[^1].EnumerateRunes().ToArray() is { Length: > 1 } top && top.All(Rune.IsLetter));

    private static bool IsHostLabel(string label) => label is [not '-', ..] && Encoding.UTF8.GetByteCount(label) <= 63
        && label.EnumerateRunes().All(c => c.Value is '-' or (>= '0' and <= '9') || Rune.IsLetter(c) || Rune.IsSymbol(c));

    private static bool IsIsbn(char[] digits, string format) => digits.Length switch
    {
        10 => format != "isbn13" && digits[..9].All(char.IsAsciiDigit) && (digits[9] == 'X' || char.IsAsciiDigit(digits[9]))
            && digits.Select((c, i) => (i + 1) * (c == 'X' ? 10 : c - '0')).Sum() % 11 == 0,
        13 => format != "isbn10" && digits.All(char.IsAsciiDigit) && digits.Select((c, i) => (c - '0') * (1 + (i % 2 * 2))).Sum() % 10 == 0,
        _ => false,
    };

    /// <summary>Luhn's check of the digits, from the last to the first.</summary>
    private static bool IsCardNumber(char[] digits) =>
        digits.Length is >= 13 and <= 16 && digits.Select((c, i) => (c - '0') * (1 + (i % 2))).Sum(n => n > 9 ? n - 9 : n) % 10 == 0;

    /// <summary>An address of either family. As in Kubernetes, its numbers may have leading zeros.</summary>
    private static bool IsLenientAddress(string text)
    {
        var plain = LeadingZeros().Replace(text, "");
        return plain.Contains(':', StringComparison.Ordinal)
            ? Fits(plain, "ipv6")
            : IPAddress.TryParse(plain, out var v4) && v4.ToString() == plain;
    }

    [GeneratedRegex("(?<![0-9A-Fa-f])0+(?=[0-9A-Fa-f])")]
    private static partial Regex LeadingZeros();

    private static bool IsNetwork(string text)
    {
        var slash = text.IndexOf('/', StringComparison.Ordinal);
        return slash > 0 && char.IsAsciiDigit(text[^1]) && IsLenientAddress(text[..slash])
            && int.TryParse(text.AsSpan(slash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            && length <= (text.Contains(':', StringComparison.Ordinal) ? 128 : 32);
    }
}
