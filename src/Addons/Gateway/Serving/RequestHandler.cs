using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Rules;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Answers requests: it finds the route, checks the access, applies the filters, and redirects or forwards.</summary>
internal sealed class RequestHandler(BackendForwarder forwarder, RequestRecorder recorder, Func<GatewaySettings> settings)
{
    private const string AcmeChallenges = "/.well-known/acme-challenge";

    /// <param name="port">As objects name it, and clients see it.</param>
    public Task HandleAsync(HttpContext http, int port, PortRoutes table, IHttpForwarder yarp)
    {
        var current = settings();
        var exchange = new Exchange(http, RequestOrigin.Establish(http, table.IsTls, port, current), PortRoutes.HostOf(http.Request),
            PathOf(http), UrlPath.Escape(UrlPath.EscapeBytes(http.Request.QueryString.Value ?? "")));
        return recorder.RecordAsync(exchange, current.HasAccessLog, () => AnswerAsync(exchange, table, yarp));
    }

    private async Task AnswerAsync(Exchange exchange, PortRoutes table, IHttpForwarder yarp)
    {
        var (http, request) = (exchange.Http, exchange.Http.Request);
        var (route, path) = table.Find(request, exchange.Path, http.Features.Get<ServerName>()?.Value ?? "");
        var target = route.Choose(Random.Shared);
        (exchange.Source, exchange.Backend) = (route.Source, target.Backend);
        ChangeResponseHeaders(http.Response, target.Filters);
        if (NeedsHttps(exchange, route, table, path))
        {
            http.Response.StatusCode = StatusCodes.Status308PermanentRedirect;
            http.Response.Headers.Location = $"https://{exchange.Host}{path}{exchange.Query}";
            return;
        }

        if (RedirectOf(exchange, route, target, path) is { } redirect)
        {
            (http.Response.StatusCode, http.Response.Headers.Location) = redirect;
            return;
        }

        if (route.Access?.Admit(http, exchange.Origin.Client) == false) return;
        if (target.Backend is null)
        {
            http.Response.StatusCode = target.ErrorStatus;
            return;
        }

        foreach (var filter in target.Filters)
        {
            ChangeRequestHeaders(request.Headers, filter.RequestHeaderModifier);
            if (filter.UrlRewrite?.Hostname is { } hostname) request.Headers.Host = hostname;
            path = UrlPath.Modify(path, route.Match.Path.Value, filter.UrlRewrite?.Path);
        }

        using var timeout = route.Timeout is { } limit ? new CancellationTokenSource(limit) : null;
        await forwarder.ForwardAsync(yarp, exchange, target.Backend, route.Rewrite?.Apply(path, exchange.Query) ?? path + exchange.Query,
            timeout?.Token ?? CancellationToken.None);
    }

    /// <summary>Whatever the route's policy is, a password is neither asked for nor accepted without TLS if the host has TLS.</summary>
    private static bool NeedsHttps(Exchange exchange, Route route, PortRoutes table, string path)
    {
        if (exchange.Origin.Scheme == "https")
        {
            return false;
        }

        var hasPassword = route.Access?.Rules.Secret is not null;
        var isExempt = !hasPassword && UrlPath.HasPrefix(path, AcmeChallenges);
        return route.PlainHttp switch
        {
            PlainHttpPolicy.NeverServe => true,
            PlainHttpPolicy.Redirect => !isExempt,
            PlainHttpPolicy.RedirectIfHostHasTls => !isExempt && HostHasTls(),
            _ => hasPassword && HostHasTls(),
        };

        bool HostHasTls() => route.HasTlsForAllHosts || table.HasTls(exchange.Host);
    }

    private static (int Status, string Location)? RedirectOf(Exchange exchange, Route route, Target target, string path)
    {
        if (route.AppRoot is { } root && path == "/") return (StatusCodes.Status302Found, root + exchange.Query);
        if (route.Rewrite is { IsRedirect: true } rewrite) return (StatusCodes.Status302Found, rewrite.Apply(path, exchange.Query));
        if (target.Filters.FirstOrDefault(f => f.Type == "RequestRedirect")?.RequestRedirect is not { } redirect) return null;
        return (redirect.StatusCode ?? StatusCodes.Status302Found,
            OriginOf(redirect, exchange) + UrlPath.Modify(path, route.Match.Path.Value, redirect.Path) + exchange.Query);
    }

    /// <summary>Reads the request line, because <see cref="HttpRequest.Path"/> cannot tell <c>%2F</c> from <c>%252F</c>.</summary>
    private static string PathOf(HttpContext http)
    {
        var target = UrlPath.EscapeBytes(http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        return UrlPath.Normalize(target.StartsWith('/') ? target.Split('?', 2)[0] : http.Request.Path.ToUriComponent());
    }

    /// <summary>The client of .NET writes one line for each name. It would add a space, which the suite of Gateway API refuses.</summary>
    private static void ChangeRequestHeaders(IHeaderDictionary headers, HeaderFilter? filter)
    {
        Change(headers, filter);
        foreach (var name in (filter?.Add ?? []).Select(header => header.Name).Except(["Cookie"], StringComparer.OrdinalIgnoreCase))
            headers[name] = headers[name].ToString();
    }

    private static void Change(IHeaderDictionary headers, HeaderFilter? filter)
    {
        if (filter is null) return;
        foreach (var name in filter.Remove) headers.Remove(name);
        foreach (var header in filter.Set) headers[header.Name] = header.Value;
        foreach (var header in filter.Add) headers.Append(header.Name, header.Value);
    }

    private static void ChangeResponseHeaders(HttpResponse response, IReadOnlyList<RouteFilter> filters)
    {
        if (filters.Count == 0) return;
        response.OnStarting(() =>
        {
            foreach (var filter in filters) Change(response.Headers, filter.ResponseHeaderModifier);
            return Task.CompletedTask;
        });
    }

    private static string OriginOf(UrlFilter redirect, Exchange exchange)
    {
        var scheme = redirect.Scheme ?? exchange.Origin.Scheme;
        var usual = RequestOrigin.DefaultPortOf(scheme);
        var number = redirect.Port ?? (redirect.Scheme is null ? exchange.Origin.Port : usual);
        return $"{scheme}://{redirect.Hostname ?? exchange.Host}{(number == usual ? "" : $":{number}")}";
    }
}
