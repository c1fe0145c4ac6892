namespace MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;

/// <summary>Signs service account tokens with this server's key.</summary>
public sealed class TokenIssuer(TokenKey key, string issuer, IReadOnlyList<string> defaultAudiences, TimeSpan maxLifetime,
    TimeProvider time)
{
    public static readonly TimeSpan MinLifetime = TimeSpan.FromMinutes(10);
    public static readonly TimeSpan DefaultLifetime = TimeSpan.FromHours(1);

    /// <summary>The lifetime by which the token that admission adds to each pod is recognized.</summary>
    private static readonly TimeSpan LifetimeInPods = TimeSpan.FromSeconds(3607);
    private static readonly TimeSpan ExtendedLifetime = TimeSpan.FromDays(365);

    /// <summary>Whether such a token stays valid after the time at which the kubelet is told to replace it.</summary>
    public bool ExtendsPodTokens { get; init; }

    /// <summary>The audiences of a token if the request names none.</summary>
    public IReadOnlyList<string> DefaultAudiences => defaultAudiences;

    /// <param name="lifetime">The requested lifetime; limited to the server's maximum.</param>
    /// <param name="fill">Adds the object that the token is bound to.</param>
    /// <param name="isUnlimited">Whether the maximum does not apply.</param>
    public IssuedToken Issue(string ns, BoundRef account, IReadOnlyList<string> audiences, TimeSpan lifetime,
        Func<TokenClaims, TokenClaims>? fill = null, bool isUnlimited = false)
    {
        var now = time.GetUtcNow();
        var granted = isUnlimited ? lifetime : Limited(lifetime);
        var claims = new TokenClaims
        {
            Issuer = issuer,
            Audiences = audiences.Count > 0 ? audiences : defaultAudiences,
            Expires = now + granted,
            NotBefore = now,
            Namespace = ns,
            ServiceAccount = account,
            Id = Guid.NewGuid().ToString(),
        };
        var bound = fill?.Invoke(claims) ?? claims;
        if (ExtendsPodTokens && lifetime == LifetimeInPods && bound.Pod is not null && bound.Audiences.All(defaultAudiences.Contains))
            bound = bound with { Expires = now + Limited(ExtendedLifetime) };
        return new IssuedToken(SignedToken.Write(bound.ToJson(now), key), claims.Expires, granted, claims.Id);
    }

    /// <summary>The lifetime, or the server's maximum if that is shorter.</summary>
    private TimeSpan Limited(TimeSpan lifetime) => maxLifetime > TimeSpan.Zero && lifetime > maxLifetime ? maxLifetime : lifetime;
}

/// <summary>A new token. It is returned to the client and never stored or logged.</summary>
public sealed record IssuedToken(string Token, DateTimeOffset Expires, TimeSpan Lifetime, string Id)
{
    public override string ToString() => $"token until {Expires:O}";
}
