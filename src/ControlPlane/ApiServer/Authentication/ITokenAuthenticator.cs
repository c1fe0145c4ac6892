using MiniKube.ControlPlane.ApiServer.Identity;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>Recognizes one kind of bearer token. A token of another kind is <see cref="TokenResult.None"/>.</summary>
public interface ITokenAuthenticator
{
    /// <param name="audiences">The audiences of which the token must have at least one; a kind of token without audiences is valid for the
    /// API server's own.</param>
    ValueTask<TokenResult> AuthenticateTokenAsync(string token, IReadOnlyList<string> audiences, CancellationToken cancellationToken);
}

/// <summary>
/// With a user, the token is valid for <paramref name="Audiences"/>. With an error, it is of this kind but invalid. Errors never contain
/// any part of the token.
/// </summary>
public readonly record struct TokenResult(UserInfo? User, IReadOnlyList<string> Audiences, string? Error)
{
    public static TokenResult None => new(null, [], null);

    public static TokenResult Success(UserInfo user, IReadOnlyList<string> audiences) => new(user, audiences, null);

    public static TokenResult Failure(string error) => new(null, [], error);

    /// <summary>The result for a caller who accepts these audiences; any if there are none.</summary>
    public TokenResult For(IReadOnlyList<string> wanted)
    {
        if (User is null || wanted.Count == 0) return this;
        string[] accepted = [.. Audiences.Intersect(wanted, StringComparer.Ordinal)];
        return accepted.Length > 0 ? this with { Audiences = accepted } : Failure("token audiences are invalid for the target audiences");
    }
}

/// <summary>Tries each kind of token in turn.</summary>
public sealed class TokenAuthenticatorChain(IReadOnlyList<ITokenAuthenticator> authenticators) : ITokenAuthenticator
{
    /// <summary>No longer token fits into the headers of a request, but a TokenReview could have one.</summary>
    private const int LongestToken = 64 * 1024;

    public async ValueTask<TokenResult> AuthenticateTokenAsync(string token, IReadOnlyList<string> audiences,
        CancellationToken cancellationToken)
    {
        if (token.Length > LongestToken) return TokenResult.Failure($"the token is longer than {LongestToken} characters");
        string? error = null;
        foreach (var authenticator in authenticators)
        {
            var result = await authenticator.AuthenticateTokenAsync(token, audiences, cancellationToken);
            if (result.User is { } user) return result with { User = AuthenticatorChain.WithStandardGroup(user) };
            error ??= result.Error;
        }

        return error is null ? TokenResult.None : TokenResult.Failure(error);
    }
}
