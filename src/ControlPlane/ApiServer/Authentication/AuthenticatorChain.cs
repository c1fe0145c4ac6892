using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Identity;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>Tries each authenticator in turn; the first that recognizes a user wins. An invalid credential fails the request only if no
/// other credential of it is valid. Every authenticated user is in <c>system:authenticated</c>.</summary>
public sealed class AuthenticatorChain(IReadOnlyList<IAuthenticator> authenticators) : IAuthenticator
{
    public async ValueTask<AuthenticationResult> AuthenticateAsync(HttpContext http, CancellationToken cancellationToken)
    {
        string? error = null;
        foreach (var authenticator in authenticators)
        {
            var result = await authenticator.AuthenticateAsync(http, cancellationToken);
            if (result.User is { } user) return AuthenticationResult.Success(WithStandardGroup(user));
            if (result.Error is not null) error = error is null ? result.Error : $"{error}; {result.Error}";
        }

        return error is null ? AuthenticationResult.None : AuthenticationResult.Failure(error);
    }

    internal static UserInfo WithStandardGroup(UserInfo user) =>
        user.InGroup(UserInfo.Authenticated) || user.InGroup(UserInfo.Unauthenticated)
            ? user
            : user with { Groups = [.. user.Groups, UserInfo.Authenticated] };
}

/// <summary>Accepts requests without any credentials as the anonymous user, on the paths that are open to everyone.
/// Wraps the chain, so that an invalid credential is never treated as none.</summary>
public sealed class AnonymousFallback(IAuthenticator inner, Func<PathString, bool> isOpen) : IAuthenticator
{
    /// <summary>Nodes that join read the last one, before they have verified the cluster and send their token.</summary>
    private static readonly PathString[] OpenPaths =
        ["/healthz", "/livez", "/readyz", "/version", "/api/v1/namespaces/kube-public/configmaps/cluster-info"];

    public static bool IsOpenByDefault(PathString path)
    {
        foreach (var open in OpenPaths)
        {
            if (path.StartsWithSegments(open)) return true;
        }

        return false;
    }

    public async ValueTask<AuthenticationResult> AuthenticateAsync(HttpContext http, CancellationToken cancellationToken)
    {
        var result = await inner.AuthenticateAsync(http, cancellationToken);
        if (result.User is not null || result.Error is not null) return result;
        return isOpen(http.Request.Path) ? AuthenticationResult.Success(UserInfo.Anonymous) : result;
    }
}
