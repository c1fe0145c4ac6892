using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Identity;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>
/// Recognizes one kind of credential. A request without that credential is <see cref="AuthenticationResult.None"/>, never an error.
/// </summary>
public interface IAuthenticator
{
    ValueTask<AuthenticationResult> AuthenticateAsync(HttpContext http, CancellationToken cancellationToken);
}

/// <summary>With a user, the request is authenticated. With an error, it has a credential of this kind that is invalid (forged, expired).
/// With neither, it has none. The error is only logged: the client gets a plain 401.</summary>
public readonly record struct AuthenticationResult(UserInfo? User, string? Error)
{
    public static AuthenticationResult None => default;

    public static AuthenticationResult Success(UserInfo user) => new(user, null);

    public static AuthenticationResult Failure(string error) => new(null, error);
}
