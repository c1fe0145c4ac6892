using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>GET /: the paths at which to start exploring the server.</summary>
public sealed class RootHandler(ServedResources served, AggregatedApis aggregated) : IPathHandler
{
    private static readonly string[] Others =
        ["/apis", "/healthz", "/livez", "/metrics", "/openapi/v2", "/openapi/v3", "/readyz", "/version"];

    public async ValueTask<bool> TryHandleAsync(HttpContext http)
    {
        if (http.Request.Path != "/")
            return false;
        IEnumerable<string> paths = served.Current.Types.Select(type => type.Root)
            .Concat(aggregated.Current.Select(api => $"/apis/{api.Group}/{api.Version}"))
            .SelectMany(version => (string[])[version[..version.LastIndexOf('/')], version])
            .Union(Others, StringComparer.Ordinal).Order(StringComparer.Ordinal);
        byte[] body = ObjectJson.ToBytes(new JsonObject { ["paths"] = new JsonArray([.. paths.Select(path => (JsonNode)path)]) });
        await BodyWriter.WriteAsync(http, StatusCodes.Status200OK, new ResponseFormat(false, ObjectForm.Full, Pretty: true), body);
        return true;
    }
}
