using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace MiniKube.Node.Kubelet.Probes;

/// <summary>Builds the requests of HTTP probes and hooks as Go's client sends them. Pure.</summary>
internal static partial class ProbeRequests
{
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    /// <summary>Its <see cref="Uri.OriginalString"/> always names the port, and its path keeps segments such as <c>..</c>.</summary>
    public static Uri Url(HTTPGetAction action, string address, int port)
    {
        var scheme = string.Equals(action.Scheme, "HTTPS", StringComparison.OrdinalIgnoreCase) ? "https" : "http";
        var host = action.Host is { Length: > 0 } h ? h : address;
        // The host is parsed alone, so that it cannot add anything to the path, which .NET no longer checks.
        var server = new Uri($"{scheme}://{(host.Contains(':') ? $"[{host}]" : host)}:{port}");
        return new Uri($"{scheme}://{Authority(server)}{PathAndQuery(action.Path ?? "")}", Verbatim);
    }

    public static string Authority(Uri url) => string.Create(CultureInfo.InvariantCulture, $"{url.Host}:{url.Port}");

    /// <exception cref="HttpRequestException">A header is invalid.</exception>
    public static HttpRequestMessage Create(HTTPGetAction action, Uri url, string userAgent)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, url);
        foreach (var same in (action.HttpHeaders ?? []).GroupBy(h => CanonicalName(h.Name), h => h.Value ?? ""))
        {
            // .NET would send a line break unchanged, and what follows it would be a second request.
            if (same.Any(value => value.Any(c => char.IsControl(c) && c != '\t')))
                throw new HttpRequestException($"net/http: invalid header field value for \"{same.Key}\"");
            Add(request, same.Key, [.. same]);
        }
        if (!request.Headers.NonValidated.Contains("Connection")) request.Headers.ConnectionClose = true;
        if (!request.Headers.NonValidated.Contains("Host")) request.Headers.TryAddWithoutValidation("Host", HostOf(url));
        SetDefault(request, "User-Agent", userAgent);
        SetDefault(request, "Accept", "*/*");
        return request;
    }

    // .NET leaves out a default port. Go does so only if the target of a redirect has none.
    private static string HostOf(Uri url) =>
        url.OriginalString.Contains($"//{Authority(url)}", StringComparison.Ordinal) ? Authority(url) : url.Authority;

    private static void Add(HttpRequestMessage request, string name, string[] values)
    {
        if (name == "Content-Length" || (name, values[0]) is ("Host", "")) return;
        var isSingle = name is "Host" or "User-Agent" || (name, values[0]) is ("Accept", "");
        // .NET would join the values with commas, so each further value brings its own line.
        var value = isSingle ? values[0] : string.Join($"\r\n{name}: ", values);
        // .NET only sends headers such as Content-Type as a part of a body.
        if (!request.Headers.TryAddWithoutValidation(name, value))
            (request.Content ??= new ByteArrayContent([])).Headers.TryAddWithoutValidation(name, value);
    }

    /// <summary>Adds the header unless the action has it. An empty value in the action means that the header is not sent.</summary>
    private static void SetDefault(HttpRequestMessage request, string name, string value)
    {
        if (!request.Headers.NonValidated.TryGetValues(name, out var given)) request.Headers.TryAddWithoutValidation(name, value);
        else if (string.IsNullOrEmpty(given.FirstOrDefault())) request.Headers.Remove(name);
    }

    private static string CanonicalName(string name) =>
        string.Concat(name.Select((c, i) => i == 0 || name[i - 1] == '-' ? char.ToUpperInvariant(c) : char.ToLowerInvariant(c)));

    private static string PathAndQuery(string text)
    {
        var parts = Reference().Match(text.Split('#')[0]).Groups;
        var (path, query) = (parts["path"].Value, parts["query"].Value);
        // A text that is not a URL is taken for a path, including its question mark.
        if (text.Any(char.IsControl) || BadEscape().IsMatch(path)) (path, query) = (Escape(text, "$&+,/:;=@"), "");
        else if (!ValidPath().IsMatch(path)) path = Escape(Uri.UnescapeDataString(path), "$&+,/:;=@");
        return (path.StartsWith('/') ? path : "/" + path) + Escape(query, " !\"$%&'()*+,/:;<=>?@[\\]^`{|}");
    }

    /// <param name="kept">The characters that stay as they are, besides letters, digits and <c>-._~</c>.</param>
    private static string Escape(string text, string kept) => string.Concat(Encoding.UTF8.GetBytes(text).Select(
        b => char.IsAsciiLetterOrDigit((char)b) || "-._~".Contains((char)b) || kept.Contains((char)b) ? $"{(char)b}" : $"%{b:X2}"));

    /// <summary>A scheme and a host in the path are ignored.</summary>
    [GeneratedRegex(@"^(([a-zA-Z][a-zA-Z0-9+.-]*:)?//(?!/)[^/?]*)?(?<path>[^?]*)(?<query>.*)", RegexOptions.ExplicitCapture)]
    private static partial Regex Reference();

    [GeneratedRegex("%(?![0-9a-fA-F]{2})")]
    private static partial Regex BadEscape();

    [GeneratedRegex(@"^[-a-zA-Z0-9._~!$&'()*+,;=:@\[\]/%]*\z")]
    private static partial Regex ValidPath();
}
