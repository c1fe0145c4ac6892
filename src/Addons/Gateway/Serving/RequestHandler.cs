using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Rules;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Answers requests: it finds the route, checks the access, applies the filters, and redirects or forwards.</summary>
internal sealed class RequestHandler(BackendForwarder forwarder, LoginCheck logins, MirrorSender mirrors, RequestRecorder recorder,
    Func<GatewaySettings> settings)
{
    private const string AcmeChallenges = "/.well-known/acme-challenge";

    /// <param name="port">As objects name it, and clients see it.</param>
    public Task HandleAsync(HttpContext http, int port, PortRoutes table, IHttpForwarder yarp)
    {
        var current = settings();
        var (path, sentPath) = PathOf(http);
        var exchange = new Exchange(http, RequestOrigin.Establish(http, table.IsTls, port, current), PortRoutes.HostOf(http.Request),
            path, sentPath, UrlPath.Escape(UrlPath.EscapeBytes(http.Request.QueryString.Value ?? "")));
        return recorder.RecordAsync(exchange, current.HasAccessLog, () => AnswerAsync(exchange, table, yarp));
    }

    private async Task AnswerAsync(Exchange exchange, PortRoutes table, IHttpForwarder yarp)
    {
        var (http, request) = (exchange.Http, exchange.Http.Request);

        // 1. Find the route. The backend gets the path as it was sent, unless a restricted route has matched another spelling.
        var (route, path) = table.Find(request, exchange.Host, exchange.Path, http.Features.Get<Handshake>() ?? Handshake.None);
        var sentPath = path == exchange.Path ? exchange.SentPath : path;
        var target = Choose(route, exchange);
        exchange.Backend = target.Backend;
        ChangeResponseHeaders(http, target);

        // 2. Answer what needs no backend. Browsers send no credentials with a preflight, so it comes before the access check.
        if (NeedsHttps(exchange, route, table, path))
        {
            http.Response.StatusCode = StatusCodes.Status308PermanentRedirect;
            http.Response.Headers.Location = $"https://{exchange.Host}{sentPath}{exchange.Query}";
            return;
        }

        if (target.Cors is not null && CorsPolicy.IsPreflight(request))
        {
            http.Response.StatusCode = StatusCodes.Status204NoContent;
            return;
        }

        if (RedirectOf(exchange, route, target, path, sentPath) is { } redirect)
        {
            (http.Response.StatusCode, http.Response.Headers.Location) = redirect;
            return;
        }

        if (route.Access is { } access && !await AdmitAsync(exchange, access)) return;
        if (target.Backend is null)
        {
            http.Response.StatusCode = target.ErrorStatus;
            return;
        }

        // 3. Apply the filters, and forward the request.
        foreach (var filter in target.Filters)
        {
            ChangeRequestHeaders(request.Headers, filter.RequestHeaderModifier);
            if (filter.UrlRewrite?.Hostname is { } hostname) request.Headers.Host = hostname;
            sentPath = UrlPath.Modify(sentPath, route.Match.Path.Value, filter.UrlRewrite?.Path);
        }

        await ForwardAsync(yarp, exchange, route, target, route.Rewrite?.Apply(path, exchange.Query) ?? sentPath + exchange.Query);
    }

    /// <summary>A session stays with the main Ingress or with its canary, whichever has its endpoint.</summary>
    private Target Choose(Route route, Exchange exchange)
    {
        var target = route.Choose(Random.Shared);
        exchange.Source = route.Source;
        if (route.Canary is not { } canary || forwarder.PinnedEndpoint(exchange.Http, target.Backend) is not null) return target;

        if (!forwarder.HasEndpoints(canary.Target.Backend)) return target;

        var isPinned = forwarder.PinnedEndpoint(exchange.Http, canary.Target.Backend) is not null;
        if (!isPinned && !canary.Takes(exchange.Http.Request, Random.Shared)) return target;

        exchange.Source = canary.Source;
        return canary.Target;
    }

    private async Task<bool> AdmitAsync(Exchange exchange, AccessCheck access)
    {
        var passes = access.Admit(exchange.Http, exchange.Origin.Client);
        if (passes is null) return await logins.AdmitAsync(exchange, access.Rules.AuthUrl!, access.Login);

        if (access.Rules.AuthUrl is not null) LoginCheck.RemoveClaims(exchange.Http.Request.Headers, access.Login);
        return passes.Value;
    }

    /// <param name="url">The path and query to request, escaped.</param>
    private async Task ForwardAsync(IHttpForwarder yarp, Exchange exchange, Route route, Target target, string url)
    {
        var (http, backend) = (exchange.Http, target.Backend!);
        if (backend.ExternalAddress is not null)
        {
            if (PassCount.IsExceeded(http.Request.Headers))
            {
                http.Response.StatusCode = StatusCodes.Status508LoopDetected;
                return;
            }

            http.Request.Headers.Append(PassCount.Header, PassCount.Mark);
        }

        using var timeout = route.Timeout is { } limit ? new CancellationTokenSource(limit) : null;
        var deadline = timeout?.Token ?? CancellationToken.None;
        var body = route.Retry is null && target.Mirrors.Count == 0 ? null : RecordedBody.Record(http.Request);
        if (route.Retry is null) await forwarder.ForwardAsync(yarp, exchange, backend, url, null, deadline);
        else await Retries.RunAsync(http, route.Retry, body!, AttemptAsync, deadline);
        if (body?.Whole is { } whole) mirrors.Send(target.Mirrors, http.Request, url, whole);

        Task<bool> AttemptAsync(Predicate<int> isDropped, CancellationToken stop) =>
            forwarder.ForwardAsync(yarp, exchange, backend, url, isDropped, stop);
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

    private static (int Status, string Location)? RedirectOf(Exchange exchange, Route route, Target target, string path, string sentPath)
    {
        if (route.AppRoot is { } root && path == "/") return (StatusCodes.Status302Found, root + exchange.Query);
        if (route.Rewrite is { IsRedirect: true } rewrite) return (StatusCodes.Status302Found, rewrite.Apply(path, exchange.Query));
        if (target.Filters.FirstOrDefault(f => f.Type == "RequestRedirect")?.RequestRedirect is not { } redirect) return null;
        return (redirect.StatusCode ?? StatusCodes.Status302Found,
            OriginOf(redirect, exchange) + UrlPath.Modify(sentPath, route.Match.Path.Value, redirect.Path) + exchange.Query);
    }

    /// <summary>Reads the request line, because <see cref="HttpRequest.Path"/> cannot tell <c>%2F</c> from <c>%252F</c>.</summary>
    private static (string Normalized, string AsSent) PathOf(HttpContext http)
    {
        var target = UrlPath.EscapeBytes(http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        return UrlPath.Spellings(target.StartsWith('/') ? target.Split('?', 2)[0] : http.Request.Path.ToUriComponent());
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

    private static void ChangeResponseHeaders(HttpContext http, Target target)
    {
        if (target is { Filters.Count: 0, Cors: null }) return;
        http.Response.OnStarting(() =>
        {
            target.Cors?.Apply(http.Request, http.Response.Headers);
            foreach (var filter in target.Filters) Change(http.Response.Headers, filter.ResponseHeaderModifier);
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
