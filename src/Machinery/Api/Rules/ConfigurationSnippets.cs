using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Judges the pieces of NGINX's and HAProxy's configuration that annotations can hold.</summary>
internal static partial class ConfigurationSnippets
{
    private const RegexOptions Options = RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.Singleline;

    /// <summary>Whether each statement only tunes the proxy, sets a response header, or does what the gateway does anyway.</summary>
    /// <param name="key">That of the annotation, which tells the syntax.</param>
    public static bool IsHarmless(string key, string snippet)
    {
        const StringSplitOptions Trimmed = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        var text = QuotedOrComment().Replace(snippet.ToLowerInvariant(), found => found.Value[0] == '#' ? "" : "text");
        var isForHaproxy = key.Contains("haproxy", StringComparison.Ordinal) || key.Contains("/config-", StringComparison.Ordinal);
        return isForHaproxy
            ? text.Split('\n', Trimmed).All(HaproxyStatement().IsMatch)
            : text.Split([';', '{', '}'], Trimmed).All(NginxStatement().IsMatch);
    }

    /// <summary>Both begin only at the start of a word.</summary>
    [GeneratedRegex("""(?<=^|[\s;{}]) ( "(\\.|[^"\\])*" | '(\\.|[^'\\])*' | \#[^\n]* )""", Options)]
    private static partial Regex QuotedOrComment();

    [GeneratedRegex("""
        ^( ( add_header | more_(set|clear)_headers | proxy_hide_header | expires | charset | server_tokens | gzip\w* | brotli\w*
            | access_log | error_log | chunked_transfer_encoding | client_\w+_size | large_client_header_buffers | keepalive\w*
            | \w+_timeout | proxy_(buffer\w* | busy_buffers_size | request_buffering | http_version | cache_bypass | max_temp_file_size)
            )\s.*
        | proxy_set_header\s+( upgrade | connection | x-real-ip | x-forwarded-(for|host|port|proto) )\s.*
        | proxy_set_header\s+( host\s+\$(http_)?host | authorization\s+\$http_authorization )
        | auth_basic\s+off | allow\s+all )$
        """, Options)]
    private static partial Regex NginxStatement();

    [GeneratedRegex(@"^( http-response\s+(set|add)-header | timeout | compression | retries | option\s+forwardfor )\b", Options)]
    private static partial Regex HaproxyStatement();
}
