using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Http.Subresources;

/// <summary>The parameters of a request that opens a connection, as the object that admission sees: PodExecOptions and the like.</summary>
internal static partial class ConnectOptions
{
    private static readonly string[] Flags = ["stdin", "stdout", "stderr", "tty"];

    public static ApiObject Of(HttpRequest request, SubresourceDescriptor subresource)
    {
        IQueryCollection query = request.Query;
        var options = new JsonObject { ["kind"] = subresource.Type.Kind, ["apiVersion"] = subresource.Type.ApiVersion ?? "v1" };
        switch (subresource.Name)
        {
            case "exec" or "attach":
                foreach (string flag in Flags.Where(f => ListQuery.Flag(query, f)))
                    options[flag] = true;
                if (ListQuery.Text(query, "container") is { Length: > 0 } container)
                    options["container"] = container;
                if (subresource.Name == "exec")
                    options["command"] = new JsonArray([.. query["command"].Select(word => (JsonNode)(word ?? ""))]);
                break;
            case "portforward":
                options["ports"] = new JsonArray([.. query["ports"].SelectMany(p => (p ?? "").Split(','))
                    .Select(p => int.TryParse(p, out int port) ? port : 0).Where(p => p > 0).Select(p => (JsonNode)p)]);
                break;
            default:
                // Most backends read repeated slashes as one, so they must not hide a path from a policy.
                options["path"] = Slashes().Replace($"/{Uri.UnescapeDataString(ProxyPath.Of(request.HttpContext).Rest)}", "/");
                break;
        }
        return new ApiObject(options);
    }

    [GeneratedRegex("//+")]
    private static partial Regex Slashes();
}
