using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>Determines the API verb of a request from its method and path.</summary>
public static class RequestVerbs
{
    /// <exception cref="StatusException">405: no resource supports the method.</exception>
    public static string Of(HttpRequest request, RequestInfo info) => Find(request, info) ?? throw ApiErrors.MethodNotAllowed();

    /// <returns>Null if no resource supports the method.</returns>
    public static string? Find(HttpRequest request, RequestInfo info)
    {
        bool named = info.Name.Length > 0;
        bool watches = info.WatchPrefix || (!named && ListQuery.Flag(request.Query, "watch"));
        return request.Method switch
        {
            "GET" or "HEAD" => watches ? "watch" : named ? "get" : "list",
            _ when info.WatchPrefix => null, // an aggregated API server would start a watch, whatever the method is
            "OPTIONS" when info.Subresource == "proxy" => "get",
            "POST" => "create",
            "PUT" when named => "update",
            "PATCH" when named => "patch",
            "DELETE" => named ? "delete" : "deletecollection",
            _ => null,
        };
    }

    public static bool IsWrite(string verb) => verb is "create" or "update" or "patch" or "delete" or "deletecollection";

    /// <summary>Requests that may last for hours. They count only towards the number of streams of their user.</summary>
    public static bool IsLongRunning(string verb, string subresource) => verb == "watch" || IsForwarded(subresource);

    /// <summary>Requests that go on to a kubelet or a pod.</summary>
    public static bool IsForwarded(string subresource) => subresource is "log" or "exec" or "attach" or "portforward" or "proxy";
}
