using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Controllers.Gateways;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Answers the requests on one port: it finds the route, applies its filters, and redirects or forwards.</summary>
internal sealed class RequestHandler(int port, Func<PortRoutes> routes, BackendForwarder forwarder, IHttpForwarder yarp)
{
    public async Task HandleAsync(HttpContext http)
    {
        var (request, table) = (http.Request, routes());
        request.Scheme = table.IsTls ? "https" : "http";
        var (path, query) = (PathOf(http), UrlPath.Escape(request.QueryString.Value ?? ""));
        SetForwardedHeaders(http);
        var route = table.Find(request, path, http.Features.Get<ServerName>()?.Value ?? "");
        var target = route.Choose(Random.Shared);
        ChangeResponseHeaders(http.Response, target.Filters);
        if (target.Filters.FirstOrDefault(f => f.Type == "RequestRedirect")?.RequestRedirect is { } redirect)
        {
            http.Response.StatusCode = redirect.StatusCode ?? StatusCodes.Status302Found;
            http.Response.Headers.Location =
                OriginOf(redirect, request) + UrlPath.Modify(path, route.Match.Path.Value, redirect.Path) + query;
            return;
        }

        if (target.Backend is null)
        {
            http.Response.StatusCode = target.ErrorStatus;
            return;
        }

        foreach (var filter in target.Filters)
        {
            Change(request.Headers, filter.RequestHeaderModifier);
            if (filter.UrlRewrite?.Hostname is { } hostname) request.Headers.Host = hostname;
            path = UrlPath.Modify(path, route.Match.Path.Value, filter.UrlRewrite?.Path);
        }

        using var timeout = route.Timeout is { } limit ? new CancellationTokenSource(limit) : null;
        await forwarder.ForwardAsync(yarp, http, target.Backend, path + query, timeout?.Token ?? CancellationToken.None);
    }

    /// <summary>Reads the request line, because <see cref="HttpRequest.Path"/> cannot tell <c>%2F</c> from <c>%252F</c>.</summary>
    private static string PathOf(HttpContext http)
    {
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        return UrlPath.Normalize(target.StartsWith('/') ? target.Split('?', 2)[0] : http.Request.Path.ToUriComponent());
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

    private static int DefaultPortOf(string scheme) => scheme == "https" ? GatewayDemand.HttpsPort : GatewayDemand.HttpPort;

    /// <summary>Replaces what the client has sent, because backends trust these headers.</summary>
    private void SetForwardedHeaders(HttpContext http)
    {
        var (headers, client) = (http.Request.Headers, http.Connection.RemoteIpAddress);
        headers["X-Forwarded-For"] = headers["X-Real-IP"] =
            (client is { IsIPv4MappedToIPv6: true } ? client.MapToIPv4() : client)?.ToString();
        headers["X-Forwarded-Host"] = headers.Host;
        headers["X-Forwarded-Proto"] = http.Request.Scheme;
        headers["X-Forwarded-Port"] = port.ToString(CultureInfo.InvariantCulture);
        headers.Remove("X-Forwarded-Prefix");
        headers.Remove("Forwarded");
    }

    private string OriginOf(UrlFilter redirect, HttpRequest request)
    {
        var scheme = redirect.Scheme ?? request.Scheme;
        var number = redirect.Port ?? (redirect.Scheme is null ? port : DefaultPortOf(scheme));
        return $"{scheme}://{redirect.Hostname ?? PortRoutes.HostOf(request)}{(number == DefaultPortOf(scheme) ? "" : $":{number}")}";
    }
}
