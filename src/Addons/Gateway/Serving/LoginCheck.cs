using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Asks the service of <c>auth-url</c> whether a request may pass, as ingress-nginx does.</summary>
internal sealed partial class LoginCheck(BackendClients clients, ILogger log)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    private static readonly NginxTemplate OriginalUrl = new("$scheme://$http_host$request_uri");

    /// <summary>A backend trusts the headers that it gets from the login, so a client must not send them. Many backends read an
    /// underscore as a dash.</summary>
    public static void RemoveClaims(IHeaderDictionary headers, LoginSettings login)
    {
        var claimed = headers.Keys.Where(name => login.CopiedHeaders.Any(copied => IsSpellingOf(name, copied))).ToList();
        foreach (var name in claimed) headers.Remove(name);

        static bool IsSpellingOf(string name, string copied) =>
            name.Replace('_', '-').Equals(copied.Replace('_', '-'), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Answers the request unless it may pass.</summary>
    public async Task<bool> AdmitAsync(Exchange exchange, NginxTemplate url, LoginSettings login)
    {
        var http = exchange.Http;
        using var verdict = await AskAsync(exchange, url, login);
        var cookies = HeaderOf(verdict, "Set-Cookie");
        if (cookies.Count > 0) http.Response.OnStarting(() => AppendAsync(http.Response.Headers, cookies));

        var status = (int?)verdict?.StatusCode;
        if (status is >= 200 and < 300)
        {
            RemoveClaims(http.Request.Headers, login);
            foreach (var name in login.CopiedHeaders) http.Request.Headers[name] = HeaderOf(verdict, name);
            http.Response.Clear();
            return true;
        }

        if (status == StatusCodes.Status401Unauthorized && login.SignIn is { } page)
        {
            http.Response.Redirect(RequestVariables.Fill(page, exchange));
            return false;
        }

        var isRefusal = status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden;
        if (!isRefusal && status is not null) log.LoginFailed(exchange.Source, $"it answered {status}");
        http.Response.StatusCode = isRefusal ? status!.Value : StatusCodes.Status500InternalServerError;
        http.Response.Headers.Append("WWW-Authenticate", HeaderOf(verdict, "WWW-Authenticate"));
        return false;
    }

    /// <summary>With a dot segment in a variable, a client could have another page of the service asked, such as a health check.</summary>
    [GeneratedRegex(@"^[^?]*(\\|/(\.|%2e){2}([/?#]|$))", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex LeavesItsPath();

    private static Task AppendAsync(IHeaderDictionary headers, StringValues cookies)
    {
        headers.Append("Set-Cookie", cookies);
        return Task.CompletedTask;
    }

    private static StringValues HeaderOf(HttpResponseMessage? response, string name) =>
        response?.Headers.NonValidated.TryGetValues(name, out var values) == true ? values.ToArray() : StringValues.Empty;

    /// <returns>Null if the service cannot be asked.</returns>
    private async Task<HttpResponseMessage?> AskAsync(Exchange exchange, NginxTemplate url, LoginSettings login)
    {
        var http = exchange.Http;
        var filled = RequestVariables.Fill(url, exchange);
        var isValid = Uri.TryCreate(filled, UriKind.Absolute, out var address) && !LeavesItsPath().IsMatch(filled);
        using var request = RequestCopy.Of(http.Request, HttpMethod.Parse(login.Method), address, body: null);
        request.Headers.Host = null;
        Set("X-Original-URL", RequestVariables.Fill(OriginalUrl, exchange));
        Set("X-Original-URI", exchange.SentPath + exchange.Query);
        Set("X-Original-Method", http.Request.Method);
        Set("X-Auth-Request-Redirect", RequestVariables.Fill(login.ReturnTo, exchange));
        Set("X-Sent-From", "mk-gateway");
        request.Headers.TryAddWithoutValidation(PassCount.Header, PassCount.Mark);
        if (!isValid || PassCount.IsExceeded(http.Request.Headers))
        {
            log.LoginFailed(exchange.Source, isValid ? "it leads back to a path that needs a login" : "it is not a valid URL");
            return null;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        limit.CancelAfter(Timeout);
        try
        {
            return await clients.ForOwnRequests(null).SendAsync(request, limit.Token);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            if (!http.RequestAborted.IsCancellationRequested) log.LoginFailed(exchange.Source, e.Message);
            return null;
        }

        void Set(string name, string value)
        {
            request.Headers.Remove(name);
            request.Headers.TryAddWithoutValidation(name, value);
        }
    }
}
