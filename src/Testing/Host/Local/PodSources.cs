using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Local;

/// <summary>The Secrets, ConfigMaps and tokens of one session.</summary>
/// <param name="authority">The certificates that clients of the API server trust, in PEM.</param>
internal sealed class PodSources(CachedObjects objects, TokenIssuer issuer, string authority) : IReferencedObjects, ITokenSource
{
    private const string RootAuthority = "kube-root-ca.crt";

    /// <summary>Unlike the kubelet's, these tokens are neither renewed nor bound to a pod: a program reads its kubeconfig once, and keeps
    /// running when the simulated pod is replaced.</summary>
    private static readonly TimeSpan TokenLifetime = TimeSpan.FromDays(365);

    private readonly Dictionary<(string AccountUid, string Audience), BoundToken> _tokens = [];

    public string Authority => authority;

    /// <summary>Does not depend on the controller that publishes the authority.</summary>
    public async Task<ConfigMap?> ConfigMapAsync(Pod pod, string name, CancellationToken cancellationToken) => name == RootAuthority
        ? new ConfigMap { Data = new Dictionary<string, string>(StringComparer.Ordinal) { ["ca.crt"] = authority } }
        : await objects.FindAsync<ConfigMap>("configmaps", pod.Namespace, name, cancellationToken);

    public Task<Secret?> SecretAsync(Pod pod, string name, CancellationToken cancellationToken) =>
        objects.FindAsync<Secret>("secrets", pod.Namespace, name, cancellationToken);

    /// <exception cref="ContainerConfigException">It does not exist.</exception>
    public async Task<ServiceAccount> AccountAsync(Pod pod, CancellationToken cancellationToken)
    {
        var name = ServiceAccountPlugin.AccountOf(pod.Spec!);
        return await objects.FindAsync<ServiceAccount>("serviceaccounts", pod.Namespace, name, cancellationToken)
            ?? throw new ContainerConfigException($"serviceaccount \"{name}\" not found");
    }

    public async Task<BoundToken> GetAsync(Pod pod, string? audience, long expirationSeconds, CancellationToken cancellationToken)
    {
        var account = await AccountAsync(pod, cancellationToken);
        var key = (account.Uid, audience ?? "");
        if (_tokens.TryGetValue(key, out var known)) return known;
        var audiences = string.IsNullOrEmpty(audience) ? issuer.DefaultAudiences : [audience];
        var issued = issuer.Issue(pod.Namespace, new BoundRef(account.Name, account.Uid), audiences, TokenLifetime, null);
        return _tokens[key] = new BoundToken(issued.Token, issued.Expires, issued.Expires);
    }
}
