using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Protections.Connections;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>The pipeline of every request: open paths, authentication, audit, impersonation, authorization, and the requested resource or
/// path. Every error is converted to a Status here.</summary>
public sealed class ApiPipeline
{
    /// <summary>Only for audit events. A write may have been applied nevertheless.</summary>
    private static readonly StatusException Disconnected = ApiErrors.Timeout("the client disconnected before the response");

    private readonly OpenRequests _open = new(ApiLimits.UserOpenBytes);

    public required IAuthenticator Authenticator { get; init; }

    public RequestHeaderOptions IdentityHeaders { get; init; } = new();

    /// <summary>Null if nothing is audited.</summary>
    public Auditor? Auditor { get; init; }

    /// <summary>Whether a health or version path is served without authentication. This does not apply to impersonation.</summary>
    public Func<PathString, bool> IsOpen { get; init; } = _ => true;

    public required Func<HttpContext, UserInfo, CancellationToken, ValueTask<UserInfo>> Impersonate { get; init; }

    public required ResourceRequests Resources { get; init; }

    public required PathRequests Paths { get; init; }

    public required RequestObserver Observer { get; init; }

    public required ILogger Log { get; init; }

    public required TimeProvider Time { get; init; }

    public required CredentialLog Credentials { get; init; }

    public async Task InvokeAsync(HttpContext http)
    {
        RequestTrace trace = Observer.Begin();
        http.Response.Headers[Auditor.IdHeader] = Auditor.IdOf(http.Request);
        http.Response.Headers.CacheControl = "no-cache, private";
        StatusException? error = null;
        try
        {
            Observer.CountCertificate(http);
            TimeSpan? deadline = Resources.IsAggregatedUpgrade(http.Request) ? null : RequestDeadline.Of(http.Request);
            await (deadline is { } timeout ? RouteAsync(http, trace, timeout) : RouteAsync(http, trace));
        }
        catch (Exception e) when (e is not StatusException
            && (http.RequestAborted.IsCancellationRequested || e is ConnectionResetException or ConnectionAbortedException))
        {
            // The client has disconnected. Otherwise Kestrel would try to read the rest of the request, and log an error.
            error = http.Response.HasStarted ? null : Disconnected;
            http.Abort();
        }
        catch (Exception e)
        {
            Count(http, trace, UserInfo.Anonymous);
            await AnswerAsync(http, error = ToStatus(http, trace, e));
        }
        finally
        {
            Observer.End(http, trace);
            if (Auditor is not null)
                await Auditor.EndAsync(http, trace, error);
        }
    }

    private StatusException ToStatus(HttpContext http, RequestTrace trace, Exception failure)
    {
        switch (failure)
        {
            case StatusException e:
                return e;
            case RpcException e:
                return StoreErrors.ToStatus(e, RequestVerbs.IsWrite(trace.Verb));
            case BadHttpRequestException e:
                return ApiErrors.BadRequest(e.Message, e);
            default:
                ApiLog.Failed(Log, failure, http.Request.Method, http.Request.Path);
                AuditedRequest.Of(http)?.HasPanicked = true;
                return ApiErrors.InternalError("an unexpected error occurred; see the log of the API server");
        }
    }

    private Task RouteAsync(HttpContext http, RequestTrace trace, TimeSpan timeout) =>
        RequestDeadline.RunAsync(http, timeout, Time, () => RouteAsync(http, trace));

    private async Task RouteAsync(HttpContext http, RequestTrace trace)
    {
        if (PathRequests.IsHealthOrVersion(http.Request) && IsOpen(http.Request.Path) && !Impersonation.IsRequested(http.Request))
        {
            Count(http, trace, UserInfo.Anonymous);
            await Paths.TryHealthOrVersionAsync(http);
            if (Auditor is not null)
                await Auditor.BeginAsync(http, trace, UserInfo.Anonymous, isAnswered: true);
            return;
        }
        UserInfo user = await IdentifyAsync(http, trace);
        Count(http, trace, user);
        trace.User = user.Name;
        if (http.Features.Get<PacedInput>() is { IsOfComponent: false } connection)
            connection.IsOfComponent = RequestShares.IsComponent(user);
        if (RequestInfo.TryParse(http.Request.Path.Value ?? "", out RequestInfo info))
            await Resources.HandleAsync(http, info, user, trace);
        else
            await Paths.HandleAsync(http, user);
    }

    /// <summary>Counts a request once, before anything is written to its response.</summary>
    private void Count(HttpContext http, RequestTrace trace, UserInfo user)
    {
        if (!trace.IsCounted && !user.InGroup(UserInfo.Masters))
            _open.Add(http, RequestShares.KeyOf(user));
        trace.IsCounted = true;
    }

    private async ValueTask<UserInfo> IdentifyAsync(HttpContext http, RequestTrace trace)
    {
        AuthenticationResult result = await Authenticator.AuthenticateAsync(http, http.RequestAborted);
        if (result.Error is not null && result.User is null)
            Credentials.Refused(result.Error);
        if (result.User is not { } caller)
            throw ApiErrors.Unauthorized();
        if (Auditor is not null)
            await Auditor.BeginAsync(http, trace, caller);
        UserInfo user = await Impersonate(http, caller, http.RequestAborted);
        if (!ReferenceEquals(user, caller))
            AuditedRequest.Of(http)?.ImpersonatedUser = user;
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
