using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>The pipeline of every request: open paths, authentication, impersonation, authorization, and the requested resource or path.
/// Every error is converted to a Status here.</summary>
public sealed class ApiPipeline
{
    public required IAuthenticator Authenticator { get; init; }

    public RequestHeaderOptions IdentityHeaders { get; init; } = new();

    public required Func<HttpContext, UserInfo, CancellationToken, ValueTask<UserInfo>> Impersonate { get; init; }

    public required ResourceRequests Resources { get; init; }

    public required PathRequests Paths { get; init; }

    public required RequestObserver Observer { get; init; }

    public required ILogger Log { get; init; }

    public async Task InvokeAsync(HttpContext http)
    {
        RequestTrace trace = Observer.Begin();
        http.Response.Headers["Audit-Id"] = Guid.NewGuid().ToString("D");
        http.Response.Headers.CacheControl = "no-cache, private";
        try
        {
            await RouteAsync(http, trace);
        }
        catch (StatusException e)
        {
            await AnswerAsync(http, e);
        }
        catch (Exception e)
            when (http.RequestAborted.IsCancellationRequested || e is ConnectionResetException or ConnectionAbortedException)
        {
            // The client has disconnected. Otherwise Kestrel would try to read the rest of the request, and log an error.
            http.Abort();
        }
        catch (RpcException e)
        {
            await AnswerAsync(http, StoreErrors.ToStatus(e, RequestVerbs.IsWrite(trace.Verb)));
        }
        catch (BadHttpRequestException e)
        {
            await AnswerAsync(http, ApiErrors.BadRequest(e.Message, e));
        }
        catch (Exception e)
        {
            ApiLog.Failed(Log, e, http.Request.Method, http.Request.Path);
            await AnswerAsync(http, ApiErrors.InternalError("an unexpected error occurred; see the log of the API server"));
        }
        finally
        {
            Observer.End(http, trace);
        }
    }

    private async Task RouteAsync(HttpContext http, RequestTrace trace)
    {
        if (await Paths.TryOpenAsync(http))
            return;
        UserInfo user = await IdentifyAsync(http);
        trace.User = user.Name;
        if (http.Features.Get<PacedInput>() is { IsOfComponent: false } connection)
            connection.IsOfComponent = RequestShares.IsComponent(user);
        if (!RequestInfo.TryParse(http.Request.Path.Value ?? "", out RequestInfo info))
        {
            await Paths.HandleAsync(http, user);
            return;
        }
        await Resources.HandleAsync(http, info, user, trace);
    }

    private async ValueTask<UserInfo> IdentifyAsync(HttpContext http)
    {
        AuthenticationResult result = await Authenticator.AuthenticateAsync(http, http.RequestAborted);
        if (result.Error is not null && result.User is null)
            ApiLog.Unauthenticated(Log, result.Error);
        if (result.User is not { } user)
            throw ApiErrors.Unauthorized();
        user = await Impersonate(http, user, http.RequestAborted);
        CallerCredentials.Remove(http.Request.Headers, IdentityHeaders);
        return user;
    }

    private static async ValueTask AnswerAsync(HttpContext http, StatusException error)
    {
        if (http.Response.HasStarted || http.RequestAborted.IsCancellationRequested)
        {
            http.Abort();
            return;
        }
        try
        {
            await ObjectResponse.WriteErrorAsync(http, error);
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            http.Abort();
        }
    }
}
