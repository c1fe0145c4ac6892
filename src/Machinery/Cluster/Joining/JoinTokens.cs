using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Machinery.Cluster.Joining;

/// <param name="Expires">Null for a token that somebody else has made without an end.</param>
public sealed record ListedToken(string Id, DateTimeOffset? Expires, bool IsForControlPlane, string Description);

/// <summary>Creates, lists and deletes the bootstrap tokens of a cluster. One for the control plane owns a Secret with the cluster's keys,
/// sealed with a key that only the token's text has, and a Role that lets no other token read it.</summary>
/// <param name="admin">A client of an administrator.</param>
public sealed partial class JoinTokens(KubeClient admin, ClusterPaths paths, TimeProvider time)
{
    internal const string KeysItem = "keys";

    private const string JoinersGroup = "system:bootstrappers:kubeadm:default-node-token";
    private const string ControlPlaneGroup = "system:bootstrappers:mk:control-plane";
    private const string RbacGroup = "rbac.authorization.k8s.io";

    public static TimeSpan DefaultLifetime { get; } = TimeSpan.FromHours(24);

    public async Task<JoinToken> CreateAsync(bool isForControlPlane, TimeSpan lifetime, string description,
        CancellationToken cancellationToken)
    {
        var authority = await File.ReadAllTextAsync(paths.PkiFile("ca.crt"), cancellationToken).ConfigureAwait(false);
        var token = JoinToken.Create(authority, isForControlPlane);
        var keys = token.Key is { } key ? ClusterKeys.Seal(paths, key) : null;
        var secret = await admin.CreateOrGetAsync(SecretOf(token, time.GetUtcNow() + lifetime, description), cancellationToken)
            .ConfigureAwait(false);
        if (keys is not null) await ShareKeysAsync(token.Id, secret, keys, cancellationToken).ConfigureAwait(false);
        return token;
    }

    /// <summary>Those that have not expired, by their expiry.</summary>
    public async Task<IReadOnlyList<ListedToken>> ListAsync(CancellationToken cancellationToken)
    {
        var secrets = await admin.Resource<Secret>().ListAsync(BootstrapToken.Namespace,
            new ListOptions { FieldSelector = $"type={BootstrapToken.SecretType}" }, cancellationToken).ConfigureAwait(false);
        return
        [
            .. from secret in secrets.Items
               let token = BootstrapToken.Of(secret)
               where token is not null && !token.IsExpired(time.GetUtcNow())
               orderby token.Expiration
               select new ListedToken(token.Id, token.Expiration, token.ExtraGroups.Contains(ControlPlaneGroup),
                   Encoding.UTF8.GetString(secret.Data?.GetValueOrDefault("description") ?? [])),
        ];
    }

    /// <param name="token">Its ID, or its whole text.</param>
    /// <returns>The ID.</returns>
    /// <exception cref="ClusterException">There is no such token.</exception>
    public async Task<string> DeleteAsync(string token, CancellationToken cancellationToken)
    {
        var id = token.StartsWith("mk1:", StringComparison.Ordinal) ? JoinToken.Parse(token).Id
            : IdPattern().Match(token) is { Success: true } match ? match.Groups[1].Value
            : throw new ClusterException("give a whole token, or the six characters that `mk token list` shows as its ID");
        try
        {
            await admin.Resource<Secret>().DeleteAsync(BootstrapToken.Namespace, BootstrapToken.NamePrefix + id, null, cancellationToken)
                .ConfigureAwait(false);
            return id;
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            throw new ClusterException($"there is no token {id}; see `mk token list`");
        }
    }

    internal static string KeysName(string id) => $"mk-keys-{id}";

    private static Secret SecretOf(JoinToken token, DateTimeOffset expires, string description) => new()
    {
        ApiVersion = "v1",
        Kind = "Secret",
        Metadata = new ObjectMeta { Name = BootstrapToken.NamePrefix + token.Id, Namespace = BootstrapToken.Namespace },
        Type = BootstrapToken.SecretType,
        Data = new Dictionary<string, string>
        {
            ["token-id"] = token.Id,
            ["token-secret"] = token.Secret,
            ["description"] = description,
            ["expiration"] = expires.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
            ["usage-bootstrap-authentication"] = "true",
            ["usage-bootstrap-signing"] = "true",
            ["auth-extra-groups"] = token.Key is null ? JoinersGroup : $"{JoinersGroup},{ControlPlaneGroup}",
        }.ToDictionary(item => item.Key, item => Encoding.UTF8.GetBytes(item.Value)),
    };

    private Task ShareKeysAsync(string id, Secret owner, byte[] keys, CancellationToken cancellationToken)
    {
        var name = KeysName(id);
        var metadata = new ObjectMeta
        {
            Name = name,
            Namespace = BootstrapToken.Namespace,
            OwnerReferences = [new OwnerReference { ApiVersion = "v1", Kind = "Secret", Name = owner.Name, Uid = owner.Uid }],
        };
        return Task.WhenAll(
            admin.CreateOrGetAsync(new Secret
            {
                ApiVersion = "v1",
                Kind = "Secret",
                Metadata = metadata,
                Data = new Dictionary<string, byte[]> { [KeysItem] = keys },
            }, cancellationToken),
            GrantAsync(id, metadata, cancellationToken));
    }

    private async Task GrantAsync(string id, ObjectMeta metadata, CancellationToken cancellationToken)
    {
        await admin.CreateOrGetAsync(new Role
        {
            ApiVersion = $"{RbacGroup}/v1",
            Kind = "Role",
            Metadata = metadata,
            Rules = [new PolicyRule { ApiGroups = [""], Resources = ["secrets"], ResourceNames = [KeysName(id)], Verbs = ["get"] }],
        }, cancellationToken).ConfigureAwait(false);
        await admin.CreateOrGetAsync(new RoleBinding
        {
            ApiVersion = $"{RbacGroup}/v1",
            Kind = "RoleBinding",
            Metadata = metadata,
            RoleRef = new RoleRef { ApiGroup = RbacGroup, Kind = "Role", Name = KeysName(id) },
            Subjects = [new Subject { ApiGroup = RbacGroup, Kind = "User", Name = $"system:bootstrap:{id}" }],
        }, cancellationToken).ConfigureAwait(false);
    }

    [GeneratedRegex(@"\A([a-z0-9]{6})(\.[a-z0-9]{16})?\z")]
    private static partial Regex IdPattern();
}
