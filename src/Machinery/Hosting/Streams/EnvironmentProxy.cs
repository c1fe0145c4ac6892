using System.Globalization;
using System.Net;

namespace MiniKube.Machinery.Hosting.Streams;

/// <summary>The proxy of <c>HTTPS_PROXY</c>, <c>HTTP_PROXY</c> and <c>NO_PROXY</c>, with Go's rules. .NET's own ignores networks and
/// <c>*</c> in <c>NO_PROXY</c>, does not apply a domain to its subdomains, and sends requests for localhost to the proxy.</summary>
/// <param name="variable">Returns the value of an environment variable.</param>
public sealed class EnvironmentProxy(Func<string, string?> variable) : IWebProxy, ICredentials
{
    private readonly Uri? _http = Address(Read(variable, "HTTP_PROXY")), _https = Address(Read(variable, "HTTPS_PROXY"));

    private readonly string[] _exceptions =
        Read(variable, "NO_PROXY").ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static EnvironmentProxy OfProcess { get; } = new(Environment.GetEnvironmentVariable);

    /// <summary>The user names and passwords in the addresses of the proxies.</summary>
    public ICredentials? Credentials
    {
        get => this;
        set => throw new NotSupportedException();
    }

    /// <summary>The address has no password, because .NET quotes it in errors.</summary>
    public Uri? GetProxy(Uri destination) =>
        (destination.Scheme is "https" or "wss" ? _https : _http) is { } proxy
        && !destination.IsLoopback && !_exceptions.Any(exception => Matches(exception, destination))
            ? new Uri($"{proxy.Scheme}://{proxy.Authority}")
            : null;

    public bool IsBypassed(Uri host) => GetProxy(host) is null;

    public NetworkCredential? GetCredential(Uri uri, string authType) =>
        new[] { _https, _http }.FirstOrDefault(proxy => proxy?.Authority == uri.Authority && proxy.UserInfo.Length > 0)
            ?.UserInfo.Split(':', 2) is [var user, .. var password]
            ? new NetworkCredential(Uri.UnescapeDataString(user), Uri.UnescapeDataString(string.Concat(password)))
            : null;

    private static string Read(Func<string, string?> variable, string name) =>
        variable(name) is { Length: > 0 } value ? value : variable(name.ToLowerInvariant()) ?? "";

    private static Uri? Address(string text) =>
        Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : "http://" + text, UriKind.Absolute, out var url) ? url : null;

    private static bool Matches(string exception, Uri url)
    {
        if (exception == "*") return true;
        var address = IPAddress.TryParse(url.IdnHost, out var parsed) ? parsed : null;
        if (IPNetwork.TryParse(exception, out var network)) return address is not null && network.Contains(address);
        if (IPEndPoint.TryParse(exception, out var one)) return one.Address.Equals(address) && (one.Port == 0 || one.Port == url.Port);
        var parts = exception.Split(':', 2);
        if (parts is [_, var port] && port != url.Port.ToString(CultureInfo.InvariantCulture)) return false;
        var domain = parts[0].StartsWith("*.", StringComparison.Ordinal) ? parts[0][1..] : parts[0];
        return url.IdnHost == domain || url.IdnHost.EndsWith(domain.StartsWith('.') ? domain : "." + domain, StringComparison.Ordinal);
    }
}
