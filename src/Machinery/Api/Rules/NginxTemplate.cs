using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The value of an annotation with NGINX's variables for a request, such as <c>https://$host/oauth2/auth</c>.</summary>
public sealed partial record NginxTemplate(string Text)
{
    /// <summary>Whether the text is printable ASCII, and the gateway knows all its variables.</summary>
    public static bool IsValid(string text) =>
        !text.AsSpan().ContainsAnyExceptInRange('!', '~') && !Variable().Replace(text, "").Contains('$', StringComparison.Ordinal);

    /// <param name="valueOf">Takes the name of a variable, without the dollar sign.</param>
    public string Fill(Func<string, string> valueOf) => Variable().Replace(Text, found => valueOf(found.Groups["name"].Value));

    [GeneratedRegex("""
        \$ (?<brace>\{)?
        (?<name> host | best_http_host | scheme | pass_access_scheme | (escaped_)?request_uri | uri | args | request_method
            | (binary_)?remote_addr | (http|cookie|arg)_[A-Za-z0-9_]+ )
        (?(brace) \} | (?![A-Za-z0-9_]) )
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Variable();
}
