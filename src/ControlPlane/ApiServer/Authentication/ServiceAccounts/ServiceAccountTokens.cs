using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;

/// <summary>Verifies service account tokens: signature, issuer, audience and lifetime, and that the account and the bound object still
/// exist with the uid in the token. Verified signatures are cached by digest; everything that can be revoked is checked each
/// time.</summary>
public sealed class ServiceAccountTokens(IReadOnlyList<TokenKey> keys, IReadOnlyList<string> issuers, IObjectReader objects,
    TimeProvider time) : ITokenAuthenticator
{
    private const int MaxRemembered = 4096;
    private const int LongestRemembered = 4096;

    /// <summary>As in Kubernetes. Otherwise a finalizer, or a node that never confirms the end of a pod, would keep tokens valid.</summary>
    private static readonly TimeSpan DeletionGrace = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, TokenClaims> _verified = new(StringComparer.Ordinal);

    public SecretTokenUse? Use { get; init; }

    public async ValueTask<TokenResult> AuthenticateTokenAsync(string token, IReadOnlyList<string> audiences,
        CancellationToken cancellationToken)
    {
        var digest = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
        if (!_verified.TryGetValue(digest, out var claims))
        {
            // Another issuer's token.
            if (SignedToken.Peek(token) is not { } json || json["iss"] is not JsonValue v || !v.TryGetValue<string>(out var issuer)
                || !issuers.Contains(issuer))
                return TokenResult.None;
            if (!SignedToken.IsSignedBy(token, keys)) return TokenResult.Failure("service account token has an invalid signature");
            claims = TokenClaims.TryRead(json);
            if (claims is null) return TokenResult.Failure("service account token is missing required claims");
            if (_verified.Count >= MaxRemembered) _verified.Clear();
            if (token.Length <= LongestRemembered) _verified[digest] = claims;
        }

        var accepted = claims.Audiences.Intersect(audiences, StringComparer.Ordinal).ToList();
        if (accepted.Count == 0) return TokenResult.Failure("token audiences are invalid for the target audiences");
        if (await RefusalAsync(claims, cancellationToken) is not { } refusal) return TokenResult.Success(UserOf(claims), accepted);
        return TokenResult.Failure(refusal);
    }

    private static UserInfo UserOf(TokenClaims claims)
    {
        var extra = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        if (claims.Id.Length > 0) extra[UserInfo.CredentialId] = [$"JTI={claims.Id}"];
        Add(extra, "pod", claims.Pod);
        Add(extra, "node", claims.Node);
        return UserOf(claims.Namespace, claims.ServiceAccount) with { Extra = extra };
    }

    internal static UserInfo UserOf(string ns, BoundRef account) => new()
    {
        Name = $"system:serviceaccount:{ns}:{account.Name}",
        Uid = account.Uid,
        Groups = ["system:serviceaccounts", $"system:serviceaccounts:{ns}"],
    };

    private static void Add(Dictionary<string, IReadOnlyList<string>> extra, string what, BoundRef? reference)
    {
        if (reference is null) return;
        extra[$"authentication.kubernetes.io/{what}-name"] = [reference.Name];
        if (reference.Uid.Length > 0) extra[$"authentication.kubernetes.io/{what}-uid"] = [reference.Uid];
    }

    private async ValueTask<string?> RefusalAsync(TokenClaims claims, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (now >= claims.Expires) return "service account token has expired";
        if (now + TimeSpan.FromMinutes(1) < claims.NotBefore) return "service account token is not valid yet";
        return await GoneAsync("serviceaccounts", claims.Namespace, claims.ServiceAccount, cancellationToken)
            ?? (claims.Pod is null ? null : await GoneAsync("pods", claims.Namespace, claims.Pod, cancellationToken))
            ?? (claims.Secret is null ? null : await GoneAsync("secrets", claims.Namespace, claims.Secret, cancellationToken))
            ?? (claims.Node is null || claims.Pod is not null ? null : await GoneAsync("nodes", "", claims.Node, cancellationToken));
    }

    // An object that was just created, perhaps through another server, may not be in this cache yet: let it catch up before refusing.
    // Anyone can send a revoked token again and again, so the object is not read from the store: all requests share one question to it.
    private async ValueTask<string?> GoneAsync(string resource, string ns, BoundRef reference, CancellationToken cancellationToken)
    {
        var descriptor = objects.Resource("", resource);
        var found = await objects.FindAsync(descriptor, ns, reference.Name, cancellationToken);
        if (found?.Uid != reference.Uid)
        {
            found = (await objects.FreshSnapshotAsync(descriptor, cancellationToken)).Find(ns, reference.Name);
            if (found is not null && found.Uid != reference.Uid)
                return $"{resource} {ns}/{reference.Name} of the token now has another UID";
        }
        if (found is null || time.GetUtcNow() - found.DeletionTimestamp > DeletionGrace)
            return $"{resource} {ns}/{reference.Name} of the token has been deleted";
        if (resource != "secrets") return null;

        // Our controller manager fills token Secrets with bound tokens, so the labels apply to those too.
        Use?.Record(found);
        return SecretTokens.RefusalByLabel(found);
    }
}
