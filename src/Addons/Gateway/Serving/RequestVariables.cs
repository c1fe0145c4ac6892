using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>The values of NGINX's variables for a request.</summary>
internal static class RequestVariables
{
    /// <summary>The result can stand in a header or a request line, whatever the client has sent.</summary>
    public static string Fill(NginxTemplate template, Exchange exchange) =>
        template.Fill(name => UrlPath.Escape(UrlPath.EscapeBytes(ValueOf(name, exchange))));

    private static string ValueOf(string name, Exchange exchange)
    {
        var request = exchange.Http.Request;
        return name switch
        {
            "host" => exchange.Host,
            "best_http_host" => request.Headers.Host.ToString(),
            "scheme" or "pass_access_scheme" => exchange.Origin.Scheme,
            "request_uri" => exchange.SentPath + exchange.Query,
            "escaped_request_uri" => Uri.EscapeDataString(exchange.SentPath + exchange.Query),
            "uri" => exchange.Path,
            "args" => exchange.Query.TrimStart('?'),
            "request_method" => request.Method,
            "remote_addr" or "binary_remote_addr" => exchange.Origin.Client.ToString(),
            _ => Named(name.Split('_', 2), request, exchange.Query),
        };
    }

    private static string Named(string[] kindAndName, HttpRequest request, string query) => kindAndName switch
    {
        ["http", var header] => request.Headers[header.Replace('_', '-')].ToString(),
        ["cookie", var cookie] => request.Cookies[cookie] ?? "",
        _ => query.TrimStart('?').Split('&').Select(pair => pair.Split('=', 2))
            .FirstOrDefault(pair => pair[0] == kindAndName[1])?.ElementAtOrDefault(1) ?? "",
    };
}
