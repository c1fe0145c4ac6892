using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Subresources;

/// <summary>A stream to a container or backend carries input, so it requires the verb <c>create</c>. Its method does not show this: a
/// WebSocket opens with GET, and <c>get</c> is granted for reading.</summary>
internal static class ConnectPermission
{
    private const string Verb = "create";

    /// <exception cref="StatusException">403.</exception>
    public static ValueTask DemandAsync(ApiRequest request)
    {
        RequestContext c = request.Context;
        bool streams = c.Subresource != "proxy" || request.Http.Request.Headers.Upgrade.Count > 0;
        return streams && c.Verb != Verb ? c.Services.GetRequiredService<IAuthorizer>().DemandAsync(Verb, c, request.Aborted) : default;
    }
}
