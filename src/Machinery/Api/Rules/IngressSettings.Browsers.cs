namespace MiniKube.Machinery.Api.Rules;

/// <summary>How the service of <c>auth-url</c> is asked, and what happens with its answer.</summary>
/// <param name="ReturnTo">Where the service should send the browser after a login.</param>
/// <param name="CopiedHeaders">The headers of its response that the backend gets.</param>
public sealed record LoginSettings(string Method, NginxTemplate ReturnTo, IReadOnlyList<string> CopiedHeaders)
{
    /// <summary>Where a browser is sent if the service answers 401. Null if it gets the 401.</summary>
    public NginxTemplate? SignIn { get; init; }
}

/// <summary>The other origins whose scripts may send requests.</summary>
/// <param name="Origins">Each is <c>*</c>, or an origin whose host may begin with <c>*</c>.</param>
public sealed record CorsSettings(IReadOnlyList<string> Origins, IReadOnlyList<string> Methods, IReadOnlyList<string> Headers,
    IReadOnlyList<string> ExposedHeaders, bool AllowsCredentials, int MaxAgeSeconds);

// The annotations for logins and for requests from other origins.
public sealed partial class IngressSettings
{
    private const string DefaultCorsMethods = "GET, PUT, POST, DELETE, PATCH, OPTIONS";
    private const int DefaultCorsSeconds = 1_728_000;

    private const string DefaultCorsHeaders =
        "DNT, Keep-Alive, User-Agent, X-Requested-With, If-Modified-Since, Cache-Control, Content-Type, Range, Authorization";

    /// <summary>It applies only if <see cref="NginxAccess.AuthUrl"/> is set.</summary>
    public LoginSettings Login { get; }

    /// <summary>Null if the backend handles CORS itself.</summary>
    public CorsSettings? Cors { get; }

    private LoginSettings ReadLogin()
    {
        var method = OneOf(Nginx + "auth-method", "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS") ?? "GET";
        var returnTo = Template(Nginx + "auth-request-redirect") ?? new("$request_uri");
        return new(method, returnTo, Tokens(Nginx + "auth-response-headers") ?? []) { SignIn = ReadSignIn() };
    }

    /// <summary>The sign-in page gets the URL of the request as a parameter, unless the annotation has that parameter itself.</summary>
    private NginxTemplate? ReadSignIn()
    {
        // Without a login, the annotation stays unread, and its Ingress is refused.
        if (ValueOf(Nginx + "auth-url") is null) return null;

        var parameter = Token(Nginx + "auth-signin-redirect-param") ?? "rd";
        var page = Template(Nginx + "auth-signin");
        if (page is null) return null;

        var query = page.Text.Split('?', 2).ElementAtOrDefault(1);
        if (query?.Split('&').Any(pair => pair.StartsWith(parameter + "=", StringComparison.Ordinal)) == true) return page;

        return new($"{page.Text}{(query is null ? '?' : '&')}{parameter}=$scheme://$http_host$escaped_request_uri");
    }

    private CorsSettings? ReadCors()
    {
        if (Switch(Nginx + "enable-cors") != true) return null;

        // An invalid list allows no origin. Only a missing one allows all.
        const string OriginKey = Nginx + "cors-allow-origin";
        var listed = Read(OriginKey, list => ItemsOf(list).All(IsLiteral), "be a list of origins");
        string[] origins = listed is not null ? ItemsOf(listed) : ValueOf(OriginKey) is null ? ["*"] : [];

        // For "*", ingress-nginx sends a star, with which browsers refuse credentials.
        var allowsCredentials = Switch(Nginx + "cors-allow-credentials") != false && !origins.Contains("*");
        return new(origins, Tokens(Nginx + "cors-allow-methods") ?? ItemsOf(DefaultCorsMethods),
            Tokens(Nginx + "cors-allow-headers") ?? ItemsOf(DefaultCorsHeaders), Tokens(Nginx + "cors-expose-headers") ?? [],
            allowsCredentials, Number(Nginx + "cors-max-age") ?? DefaultCorsSeconds);
    }

    private string[]? Tokens(string key) =>
        Read(key, list => ItemsOf(list).All(HttpToken().IsMatch), "be a list of names") is { } text ? ItemsOf(text) : null;
}
