namespace MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;

/// <summary>Signs service account tokens with this server's key.</summary>
public sealed class TokenIssuer(TokenKey key, string issuer, IReadOnlyList<string> defaultAudiences, TimeSpan maxLifetime,
    TimeProvider time)
{
    public static readonly TimeSpan MinLifetime = TimeSpan.FromMinutes(10);
    public static readonly TimeSpan DefaultLifetime = TimeSpan.FromHours(1);

    /// <summary>The audiences of a token if the request names none.</summary>
    public IReadOnlyList<string> DefaultAudiences => defaultAudiences;

    /// <param name="lifetime">The requested lifetime; limited to the server's maximum.</param>
    /// <param name="fill">Adds the object that the token is bound to.</param>
    public IssuedToken Issue(string ns, BoundRef account, IReadOnlyList<string> audiences, TimeSpan lifetime,
        Func<TokenClaims, TokenClaims>? fill = null)
    {
        var now = time.GetUtcNow();
        if (maxLifetime > TimeSpan.Zero && lifetime > maxLifetime) lifetime = maxLifetime;
        var claims = new TokenClaims
        {
            Issuer = issuer,
            Audiences = audiences.Count > 0 ? audiences : defaultAudiences,
            Expires = now + lifetime,
            NotBefore = now,
            Namespace = ns,
            ServiceAccount = account,
            Id = Guid.NewGuid().ToString(),
        };
        return new IssuedToken(SignedToken.Write((fill?.Invoke(claims) ?? claims).ToJson(now), key), claims.Expires, claims.Id);
    }
}

/// <summary>A new token. It is returned to the client and never stored or logged.</summary>
public sealed record IssuedToken(string Token, DateTimeOffset Expires, string Id)
{
    public override string ToString() => $"token until {Expires:O}";
}
