using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>The stages that find out and record who is asking.</summary>
public sealed class CallerStages(IAuthenticator authenticator, Impersonation impersonation, Auditor? auditor)
{
    public RequestHeaderOptions IdentityHeaders { get; init; } = new();

    /// <summary>Whether a health or version path is served without authentication. This does not apply to impersonation.</summary>
    public Func<PathString, bool> IsOpen { get; init; } = _ => true;

    /// <summary>Is told why a credential was refused. The client is not.</summary>
    public Action<string> Refused { get; init; } = _ => { };

    public async ValueTask AuthenticateAsync(Exchange e)
    {
        HttpRequest request = e.Http.Request;
        e.IsOpen = PathRequests.IsHealthOrVersion(request) && IsOpen(request.Path) && !Impersonation.IsRequested(request);
        if (e.IsOpen)
            return;
        AuthenticationResult result = await authenticator.AuthenticateAsync(e.Http, e.Http.RequestAborted);
        if (result is { Error: { } reason, User: null })
            Refused(reason);
        e.User = result.User ?? throw ApiErrors.Unauthorized();
    }

    /// <summary>Open paths are answered first, so that they work while the audit backend does not.</summary>
    public Task AuditAsync(Exchange e, Handler next)
    {
        return auditor is null ? next(e) : RecordAsync();

        async Task RecordAsync()
        {
            if (e.IsOpen)
                await next(e);
            await auditor.BeginAsync(e.Http, e.Trace, e.User, isAnswered: e.IsOpen);
            if (!e.IsOpen)
                await next(e);
        }
    }

    public async ValueTask ImpersonateAsync(Exchange e)
    {
        if (!e.IsOpen)
        {
            UserInfo caller = e.User;
            e.User = await impersonation.ResolveAsync(e.Http, caller, e.Http.RequestAborted);
            if (!ReferenceEquals(e.User, caller))
                AuditedRequest.Of(e.Http)?.ImpersonatedUser = e.User;
            CallerCredentials.Remove(e.Http.Request.Headers, IdentityHeaders);
            e.Trace.User = e.User.Name;
        }
        e.IsIdentified = true;
    }
}
