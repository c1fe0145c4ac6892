using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>Paths in their escaped form. A request is matched by its normalized path. It is forwarded as it was sent, unless it has dot
/// segments: <c>/open/../admin</c> must not match one rule and mean another to the backend.</summary>
internal static partial class UrlPath
{
    private static readonly SearchValues<char> Plain =
        SearchValues.Create("/-._~!$&'()*+,;=:@0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>Normalizes escapes and removes dot segments, as in RFC 3986. An escaped slash stays escaped.</summary>
    public static string Normalize(string path) => Spellings(path).Normalized;

    /// <summary>Both spellings have the same segments. Signed URLs depend on the one that was sent.</summary>
    public static (string Normalized, string AsSent) Spellings(string path)
    {
        if (path is ['/', ..] && !path.AsSpan().ContainsAnyExcept(Plain) && !path.Contains("/.", StringComparison.Ordinal))
            return (path, path);

        var sent = Escape(path.StartsWith('/') ? path : "/" + path).Replace("?", "%3F", StringComparison.Ordinal)
            .Replace("\\", "%5C", StringComparison.Ordinal);
        var unescaped = Escaped().Replace(sent, Normalized);
        var normalized = WithoutDotSegments(unescaped);
        return (normalized, normalized == unescaped ? sent : normalized);
    }

    /// <summary>A normalized path as many backends read it: an escaped slash is a slash, and several in a row are one.</summary>
    public static string MergeSlashes(string path) =>
        path.Contains('%', StringComparison.Ordinal) || path.Contains("//", StringComparison.Ordinal)
            ? WithoutDotSegments(Slashes().Replace(path, "/"))
            : path;

    /// <summary>Escapes only what cannot stand in a request line.</summary>
    public static string Escape(string text) => text.Length == 0 ? text : Unsafe().Replace(text, found =>
        string.Concat(Encoding.UTF8.GetBytes(found.Value).Select(b => "%" + Convert.ToHexString([b]))));

    /// <summary>Escapes the bytes beyond ASCII in a text that was read as Latin-1.</summary>
    public static string EscapeBytes(string text) =>
        Ascii.IsValid(text) ? text : BeyondAscii().Replace(text, found => $"%{(int)found.ValueSpan[0]:X2}");

    /// <summary>Whether the path begins with the segments of the prefix.</summary>
    /// <param name="prefix">Without a trailing slash, so the root is empty.</param>
    public static bool HasPrefix(string path, string prefix) =>
        path.StartsWith(prefix, StringComparison.Ordinal) && (path.Length == prefix.Length || path[prefix.Length] == '/');

    /// <param name="path">In any spelling.</param>
    /// <param name="prefix">The one that the path has matched, without a trailing slash.</param>
    public static string Modify(string path, string prefix, PathModifier? modifier) => modifier?.Type switch
    {
        null => path,
        "ReplaceFullPath" => Normalize(modifier.ReplaceFullPath ?? ""),
        _ => Normalize(modifier.ReplacePrefixMatch ?? "").TrimEnd('/') + After(path, prefix) is { Length: > 0 } replaced ? replaced : "/",
    };

    /// <summary>What follows as many segments as the prefix has.</summary>
    private static string After(string path, string prefix) =>
        string.Concat(path.Split('/').Skip(1 + prefix.Count(c => c == '/')).Select(segment => "/" + segment));

    /// <summary>Unreserved characters are unescaped, and a percent sign that begins no escape is escaped itself.</summary>
    private static string Normalized(Match escape)
    {
        if (escape.Length == 1) return "%25";
        var character = (char)Convert.FromHexString(escape.ValueSpan[1..])[0];
        return char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_' or '~'
            ? character.ToString() : escape.Value.ToUpperInvariant();
    }

    private static string WithoutDotSegments(string path)
    {
        var segments = path[1..].Split('/');
        List<string> kept = [];
        foreach (var segment in segments)
        {
            if (segment == ".." && kept.Count > 0) kept.RemoveAt(kept.Count - 1);
            if (segment is not ("." or "..")) kept.Add(segment);
        }

        if (segments[^1] is "." or "..") kept.Add("");
        return "/" + string.Join('/', kept);
    }

    [GeneratedRegex("(?:/|%2F){2,}|%2F")]
    private static partial Regex Slashes();

    [GeneratedRegex(@"[\x80-\xFF]")]
    private static partial Regex BeyondAscii();

    [GeneratedRegex("%([0-9A-Fa-f]{2})?")]
    private static partial Regex Escaped();

    [GeneratedRegex("[^!\"$-~]+")]
    private static partial Regex Unsafe();
}
