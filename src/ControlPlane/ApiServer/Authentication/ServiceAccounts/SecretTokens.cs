using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;

/// <summary>Verifies the tokens that kube-controller-manager writes into Secrets. They do not expire: one is valid while its Secret
/// contains it and its account exists.</summary>
/// <param name="own">The audiences of the API server. The tokens are valid for no others.</param>
public sealed class SecretTokens(IReadOnlyList<TokenKey> keys, IReadOnlyList<string> own, IObjectReader objects) : ITokenAuthenticator
{
    private const string Issuer = "kubernetes/serviceaccount", Prefix = "kubernetes.io/serviceaccount/";
    private const string InvalidSince = "kubernetes.io/legacy-token-invalid-since";

    public SecretTokenUse? Use { get; init; }

    /// <summary>Null unless the Secret has the label with which kube-controller-manager or an administrator disables its token.</summary>
    internal static string? RefusalByLabel(StoredObject secret) => secret.Labels.GetValueOrDefault(InvalidSince) is { Length: > 0 }
        ? $"the token in secret {secret.Key} has been marked invalid; remove the label {InvalidSince} to allow it again"
        : null;

    public async ValueTask<TokenResult> AuthenticateTokenAsync(string token, IReadOnlyList<string> audiences,
        CancellationToken cancellationToken)
    {
        if (SignedToken.Peek(token) is not { } claims || Text("iss") != Issuer) return TokenResult.None;
        if (!SignedToken.IsSignedBy(token, keys)) return TokenResult.Failure("service account token has an invalid signature");
        var (ns, name, uid) = (Text(Prefix + "namespace"), Text(Prefix + "service-account.name"), Text(Prefix + "service-account.uid"));
        var secret = await objects.FindAsync(objects.Resource("", "secrets"), ns, Text(Prefix + "secret.name"), cancellationToken);
        var account = await objects.FindAsync(objects.Resource("", "serviceaccounts"), ns, name, cancellationToken);
        var stored = secret is { DeletionTimestamp: null } ? secret.As<Secret>().Data?.GetValueOrDefault("token") : null;
        if (account is not { DeletionTimestamp: null } || account.Uid != uid
            || !CryptographicOperations.FixedTimeEquals(stored, Encoding.UTF8.GetBytes(token)))
            return TokenResult.Failure("service account token has been invalidated");
        Use?.Record(secret!);
        if (RefusalByLabel(secret!) is { } refusal) return TokenResult.Failure(refusal);
        return TokenResult.Success(ServiceAccountTokens.UserOf(ns, new BoundRef(name, uid)), own).For(audiences);

        string Text(string claim) => claims[claim] is JsonValue value && value.TryGetValue(out string? text) ? text : "";
    }
}
