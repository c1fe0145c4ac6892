using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The cookie that keeps a browser on one pod.</summary>
public sealed record StickyCookie(string Name)
{
    /// <summary>Null for the path of the rule.</summary>
    public string? Path { get; init; }

    public string? Domain { get; init; }

    /// <summary>Null for a cookie that ends with the browser's session.</summary>
    public int? MaxAgeSeconds { get; init; }

    /// <summary><c>None</c>, <c>Lax</c> or <c>Strict</c>; null to leave it to the browser.</summary>
    public string? SameSite { get; init; }

    /// <summary>If false, the cookie is still secure when it is set over HTTPS.</summary>
    public bool IsSecure { get; init; }

    public bool IsHttpOnly { get; init; } = true;
}

/// <summary>The requests that a canary takes from its main Ingress. The header decides first, then the cookie, and then the weight.
/// </summary>
public sealed record CanaryRules(int Weight, int TotalWeight)
{
    public string? Header { get; init; }

    /// <summary>If neither this nor <see cref="HeaderPattern"/> is set, the values <c>always</c> and <c>never</c> count.</summary>
    public string? HeaderValue { get; init; }

    public string? HeaderPattern { get; init; }

    public string? Cookie { get; init; }
}

// The annotations that choose among Services and pods.
public sealed partial class IngressSettings
{
    private const int DefaultTotalWeight = 100;

    /// <summary>Null if requests are spread over all pods.</summary>
    public StickyCookie? Sticky { get; }

    /// <summary>Requests for which it has the same value go to the same pod. Null if there is none.</summary>
    public NginxTemplate? HashKey { get; }

    /// <summary>Null unless the Ingress is a canary of ingress-nginx.</summary>
    public CanaryRules? Canary { get; }

    /// <summary>Traefik reads its sticky sessions from the Service.</summary>
    public static StickyCookie? StickyCookieOf(Service service)
    {
        const string Cookie = Traefik + "service.sticky.cookie";
        if (!service.Annotations.ContainsKey(Cookie)) return null;

        var settings = new IngressSettings(service.Annotations);
        return settings.Switch(Cookie) != true ? null : new(settings.Token(Cookie + ".name") ?? "_" + service.Name)
        {
            Path = settings.CookieAttribute(Cookie + ".path") ?? "/",
            Domain = settings.CookieAttribute(Cookie + ".domain"),
            MaxAgeSeconds = settings.Number(Cookie + ".maxage") is > 0 and var seconds ? seconds : null,
            SameSite = settings.OneOf(Cookie + ".samesite", "None", "Lax", "Strict"),
            IsSecure = settings.Switch(Cookie + ".secure") == true,
            IsHttpOnly = settings.Switch(Cookie + ".httponly") == true,
        };
    }

    [GeneratedRegex("^[-!#%&'*+.^_`|~0-9A-Za-z]+$")]
    private static partial Regex HttpToken();

    private StickyCookie? ReadSticky()
    {
        const string Cookie = Nginx + "session-cookie-";
        if (OneOf(Nginx + "affinity", "cookie") is null) return null;

        // A session stays on its pod when the Service grows, and moves when the pod fails. That satisfies each value of these.
        OneOf(Nginx + "affinity-mode", "balanced", "persistent");
        OneOf(Nginx + "affinity-canary-behavior", "sticky");
        Switch(Cookie + "change-on-failure");
        var expires = Number(Cookie + "expires");
        return new(Token(Cookie + "name") ?? "INGRESSCOOKIE")
        {
            Path = CookieAttribute(Cookie + "path"),
            Domain = CookieAttribute(Cookie + "domain"),
            MaxAgeSeconds = Number(Cookie + "max-age") ?? expires,
            SameSite = OneOf(Cookie + "samesite", "None", "Lax", "Strict"),
            IsSecure = Switch(Cookie + "secure") == true,
        };
    }

    private CanaryRules? ReadCanary()
    {
        const string By = Nginx + "canary-by-";
        if (Switch(Nginx + "canary") != true) return null;

        var total = Math.Max(DefaultTotalWeight, Number(Nginx + "canary-weight-total") ?? 0);
        return new(Number(Nginx + "canary-weight") ?? 0, total)
        {
            Header = Token(By + "header"),
            HeaderValue = Read(By + "header-value", _ => true, ""),
            HeaderPattern = Read(By + "header-pattern", text => new ValuePattern(text).Complaint is null, "be a regular expression"),
            Cookie = Token(By + "cookie"),
        };
    }

    private NginxTemplate? Template(string key) =>
        Read(key, NginxTemplate.IsValid, "be ASCII without spaces, and have only supported variables") is { } text ? new(text) : null;

    private string? Token(string key) => Read(key, HttpToken().IsMatch, "be a name without spaces or separators");

    private string? CookieAttribute(string key) =>
        Read(key, text => IsLiteral(text) && !text.Contains(';', StringComparison.Ordinal), "be ASCII without spaces or semicolons");

    private int? Number(string key)
    {
        var text = Read(key, value => int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _), "be a whole number");
        return text is null ? null : int.Parse(text, CultureInfo.InvariantCulture);
    }
}
