using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Authentication;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ServiceAccounts;

/// <summary>Fills Secrets of type <c>kubernetes.io/service-account-token</c> with a token of their service account, and deletes them with
/// the account. The API server issues the tokens. They are valid as long as the Secret exists.</summary>
public sealed class TokenSecretController : KeyedController
{
    public const string SecretType = "kubernetes.io/service-account-token";
    private const string AccountName = "kubernetes.io/service-account.name";
    private const string AccountUid = "kubernetes.io/service-account.uid";

    /// <summary>The longest time for which the API server issues tokens: 136 years.</summary>
    private const long Forever = 1L << 32;
    private readonly ILister<Secret> _secrets;
    private readonly ILister<ServiceAccount> _accounts;
    private readonly string _authorityFile;

    /// <param name="authorityFile">The certificate authority of the API servers; if empty, that of the kubeconfig.</param>
    public TokenSecretController(ControllerContext context, string authorityFile)
        : base(context, "serviceaccount-token-controller")
    {
        _authorityFile = authorityFile;
        var secrets = Watch(context.Informers.For<Secret>(fieldSelector: "type=" + SecretType));
        var accounts = Watch<ServiceAccount>();
        (_secrets, _accounts) = (secrets.Lister, accounts.Lister);
        EnqueueOnChange(secrets);
        accounts.AddHandler(EnqueueSecrets, deleted: EnqueueSecrets);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_secrets.Get(key) is not { IsBeingDeleted: false } secret || secret.Annotations.GetValueOrDefault(AccountName) is not { } name)
            return;
        try
        {
            if (await FindAccountAsync(secret, name, cancellationToken) is not { } account)
                await Client.Resource<Secret>().DeleteAsync(secret.Namespace, secret.Name,
                    new DeleteOptions { Preconditions = new Preconditions { Uid = secret.Uid, ResourceVersion = secret.ResourceVersion } },
                    cancellationToken);
            else if (await FillAsync(secret, account, cancellationToken) is { } filled)
                await Client.Resource<Secret>().UpdateAsync(filled, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // The Secret or its account was deleted meanwhile, which the watch reports.
        }
    }

    /// <summary>Null if the account does not exist, or is not the one that the Secret was created for. The cache may not have the account
    /// yet, or still have one that was replaced, so the server has the last word.</summary>
    private async Task<ServiceAccount?> FindAccountAsync(Secret secret, string name, CancellationToken cancellationToken)
    {
        if (_accounts.Get(secret.Namespace, name) is { } known && IsOf(secret, known))
            return known;
        var account = await Client.Resource<ServiceAccount>().FindAsync(secret.Namespace, name, cancellationToken);
        return account is not null && IsOf(secret, account) ? account : null;
    }

    private static bool IsOf(Secret secret, ServiceAccount account) =>
        secret.Annotations.GetValueOrDefault(AccountUid) is not { Length: > 0 } uid || uid == account.Uid;

    /// <summary>The Secret with what it lacks; null if it is complete.</summary>
    private async Task<Secret?> FillAsync(Secret secret, ServiceAccount account, CancellationToken cancellationToken)
    {
        var data = new Dictionary<string, byte[]>(secret.Data ?? new Dictionary<string, byte[]>(), StringComparer.Ordinal);
        bool changed = secret.Annotations.GetValueOrDefault(AccountUid) != account.Uid;
        if (_authorityFile.Length > 0)
            changed |= Put(data, "ca.crt", await File.ReadAllBytesAsync(_authorityFile, cancellationToken));
        else if (Client.Config.CertificateAuthority is { } authority)
            changed |= Put(data, "ca.crt", Encoding.UTF8.GetBytes(authority.Read()));
        changed |= Put(data, "namespace", Encoding.UTF8.GetBytes(secret.Namespace));
        if (data.GetValueOrDefault("token") is not { Length: > 0 } token || IsOfAnotherSecret(token, secret))
            changed |= Put(data, "token", Encoding.ASCII.GetBytes(await IssueAsync(secret, account, cancellationToken)));
        if (!changed)
            return null;
        var annotations = new Dictionary<string, string>(secret.Annotations, StringComparer.Ordinal) { [AccountUid] = account.Uid };
        return secret with { Data = data, Metadata = secret.Metadata! with { Annotations = annotations } };
    }

    /// <summary>A copy of a Secret contains a token that is bound to the original, so the API server rejects it.</summary>
    private static bool IsOfAnotherSecret(byte[] token, Secret secret)
    {
        try
        {
            return Encoding.ASCII.GetString(token).Split('.') is [_, var claims, _]
                && (string?)JsonNode.Parse(Base64Url.DecodeFromChars(claims))?["kubernetes.io"]?["secret"]?["uid"] is { } uid
                && uid != secret.Uid;
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException or ArgumentException)
        {
            // Users can store anything as the token.
            return false;
        }
    }

    private static bool Put(Dictionary<string, byte[]> data, string key, byte[] value)
    {
        if (data.TryGetValue(key, out byte[]? known) && known.AsSpan().SequenceEqual(value))
            return false;
        data[key] = value;
        return true;
    }

    private async Task<string> IssueAsync(Secret secret, ServiceAccount account, CancellationToken cancellationToken)
    {
        var request = new TokenRequest
        {
            ApiVersion = "authentication.k8s.io/v1",
            Kind = "TokenRequest",
            // The cached account may have been replaced. With its UID, the Secret would be deleted.
            Metadata = new ObjectMeta { Uid = account.Uid },
            Spec = new TokenRequestSpec
            {
                ExpirationSeconds = Forever,
                BoundObjectRef = new BoundObjectReference { ApiVersion = "v1", Kind = "Secret", Name = secret.Name, Uid = secret.Uid },
            },
        };
        var issued = await Client.Resource<ServiceAccount>().CreateSubresourceAsync(
            account.Namespace, account.Name, "token", request, cancellationToken);
        return issued.Status!.Token!;
    }

    private void EnqueueSecrets(ServiceAccount account)
    {
        foreach (Secret secret in _secrets.InNamespace(account.Namespace))
            if (secret.Annotations.GetValueOrDefault(AccountName) == account.Name)
                Queue.Add(secret.Key);
    }
}
