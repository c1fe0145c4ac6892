using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>Serves paths that are not resources. Returns false if the path is not one of its own.</summary>
public interface IPathHandler
{
    ValueTask<bool> TryHandleAsync(HttpContext http);
}

/// <summary>
/// Everything that is not a resource: health and version, which need no seats, and metrics, discovery, OpenAPI and keys.
/// </summary>
public sealed class PathRequests(
    HealthChecks health, VersionHandler version, IReadOnlyList<IPathHandler> handlers, IAuthorizer authorizer, FlowGate flows)
{
    /// <summary>Health and version, which need no store.</summary>
    public static bool IsHealthOrVersion(HttpRequest request) => HealthHandler.Handles(request) || VersionHandler.Handles(request);

    /// <returns>False if the request is for another path.</returns>
    public async ValueTask<bool> TryHealthOrVersionAsync(HttpContext http) =>
        await HealthHandler.TryHandleAsync(http, health, BodySender.SendAsync) || await version.TryHandleAsync(http);

    /// <summary>The stage that answers all requests but those for resources.</summary>
    public Task AnswerAsync(Exchange e, Handler next)
    {
        if (e.IsOpen)
            return TryHealthOrVersionAsync(e.Http).AsTask();
        if (!RequestInfo.TryParse(e.Http.Request.Path.Value ?? "", out RequestInfo info))
            return HandleAsync(e.Http, e.User);
        e.Info = info;
        return next(e);
    }

    /// <exception cref="StatusException">403, 404 or 429.</exception>
    public async Task HandleAsync(HttpContext http, UserInfo user)
    {
        AuthorizationAttributes attributes = RequestAttributes.OfPath(http.Request, user);
        AuthorizationDecision decision = await authorizer.AuthorizeAsync(attributes, http.RequestAborted);
        AuditedRequest.Of(http)?.Authorized(decision);
        if (!decision.IsAllowed)
            throw Refusals.Forbidden(attributes, decision.Reason);
        var request = new FlowRequest(user, attributes.Verb, "", "", "", attributes.Path);
        if (IsHealthOrVersion(http.Request))
            flows.Label(http, request);
        if (await TryHealthOrVersionAsync(http))
            return;
        using AdmittedRequest admitted = await flows.EnterAsync(http, request, seats: 1);
        foreach (IPathHandler handler in handlers)
            if (await handler.TryHandleAsync(http))
                return;
        if (!http.Request.Path.StartsWithSegments("/apis", StringComparison.Ordinal))
            throw ApiErrors.PathNotFound();
        // Kubernetes answers in plain text for a group or a version that it does not serve.
        http.Response.StatusCode = StatusCodes.Status404NotFound;
        http.Response.ContentType = "text/plain; charset=utf-8";
        await http.Response.WriteAsync("404 page not found\n", http.RequestAborted);
    }
}
