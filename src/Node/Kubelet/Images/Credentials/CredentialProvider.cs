using System.Collections.Concurrent;

namespace MiniKube.Node.Kubelet.Images.Credentials;

/// <summary>One credential provider, with the cache of its responses. Pods that ask at the same time share one run. Thread-safe.</summary>
internal sealed class CredentialProvider(ProviderConfig config, ProviderProgram program, PodAccounts accounts, TimeProvider time)
{
    private const string Global = "<global>";

    private readonly ConcurrentDictionary<(string Scope, string Caller), Cached> _cache = new();
    private readonly ConcurrentDictionary<(string Image, string Caller), Lazy<Task<ProviderResponse>>> _running = new();

    public string Name => config.Name;

    /// <summary>All entries of the response for an image; none if the provider is not responsible for the image or the pod.</summary>
    /// <exception cref="ProviderException">The provider has failed.</exception>
    public async Task<IEnumerable<(RegistryKey Key, NodeCredential Auth)>> ProvideAsync(Pod pod, ImageName image,
        CancellationToken cancellationToken)
    {
        if (!config.Matches(image)) return [];
        PodAccount? account = null;
        if (config.Token is { } wanted && pod.Spec?.ServiceAccountName is { Length: > 0 } name)
        {
            account = await accounts.FindAsync(pod, name, wanted, cancellationToken);
            if (account is null) return [];
        }
        else if (config.Token?.RequireServiceAccount == true)
        {
            return [];
        }
        var response = await AskAsync(image, account).WaitAsync(cancellationToken);
        // No pull secret can set this field, so none can pass for the account.
        var proof = account is null ? null : new Cri.AuthConfig { ServerAddress = "serviceaccount " + account.Id };
        return response.Entries.Select(entry => (entry.Key, new NodeCredential(entry.Auth, proof)));
    }

    private async Task<ProviderResponse> AskAsync(ImageName image, PodAccount? account)
    {
        var (repository, caller) = ($"{image.Registry}/{image.Repository}", CallerOf(account));
        foreach (var old in _cache.Where(entry => time.GetElapsedTime(entry.Value.Since) >= entry.Value.Duration)) _cache.TryRemove(old);
        foreach (var scope in (string[])[repository, image.Registry, Global])
        {
            if (_cache.TryGetValue((scope, caller), out var cached)) return cached.Response;
        }
        var run = _running.GetOrAdd((repository, caller), new Lazy<Task<ProviderResponse>>(() => RunAsync(image, repository, account)));
        try
        {
            return await run.Value;
        }
        finally
        {
            _running.TryRemove(KeyValuePair.Create((repository, caller), run));
        }
    }

    private async Task<ProviderResponse> RunAsync(ImageName image, string repository, PodAccount? account)
    {
        var response = await program.RunAsync(config, repository, account);
        if (account is not null && !config.Token!.IsCachedByToken && response.Entries.Any(e => e.Auth.Password == account.Token))
            throw new ProviderException("credential provider plugin returned the service account token as the password which is not "
                + "allowed when service account cache type is not set to 'Token'");
        var scope = response.CacheKeyType switch
        {
            "Image" => repository,
            "Registry" => image.Registry,
            "Global" => Global,
            var other => throw new ProviderException($"credential provider plugin did not return a valid cacheKeyType: {other}"),
        };
        if ((response.CacheDuration ?? config.DefaultCacheDuration) is { Ticks: > 0 } duration)
            _cache[(scope, CallerOf(account))] = new Cached(response, time.GetTimestamp(), duration);
        return response;
    }

    /// <summary>Equal for the requests that may share a response.</summary>
    private string CallerOf(PodAccount? account) => account is null ? ""
        : $"{account.Id} {(config.Token!.IsCachedByToken ? account.Token : "")} "
            + string.Concat(account.Annotations.Select(a => $"{a.Key}={a.Value.Length}:{a.Value}"));

    private sealed record Cached(ProviderResponse Response, long Since, TimeSpan Duration);
}
