using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Node.Kubelet.Images.Credentials;

/// <summary>What a provider is told about a pod's service account. Not a record, so that the token is never printed.</summary>
internal sealed class PodAccount(string id, string token, IReadOnlyList<KeyValuePair<string, string>> annotations)
{
    /// <summary>Its namespace, name and UID.</summary>
    public string Id => id;

    public string Token => token;

    public IReadOnlyList<KeyValuePair<string, string>> Annotations => annotations;
}

/// <summary>Gets the tokens and annotations of service accounts, for providers with <c>tokenAttributes</c>.</summary>
/// <param name="getAccount">Takes a namespace and a name.</param>
internal sealed class PodAccounts(Func<string, string, CancellationToken, Task<ServiceAccount>> getAccount, ITokenSource tokens)
{
    private const long TokenSeconds = 3600;

    /// <returns>Null if the account lacks a required annotation.</returns>
    /// <exception cref="ProviderException">The API server refused, or could not be asked.</exception>
    public async Task<PodAccount?> FindAsync(Pod pod, string name, TokenAttributes wanted, CancellationToken cancellationToken)
    {
        try
        {
            var account = await getAccount(pod.Namespace, name, cancellationToken);
            if (!wanted.RequiredKeys.All(account.Annotations.ContainsKey)) return null;
            var token = await tokens.GetAsync(pod, wanted.Audience, TokenSeconds, cancellationToken);
            var keys = wanted.RequiredKeys.Concat(wanted.OptionalKeys).Where(account.Annotations.ContainsKey);
            return new PodAccount($"{pod.Namespace}/{name}/{account.Uid}", token.Token,
                [.. keys.Select(key => KeyValuePair.Create(key, account.Annotations[key]))]);
        }
        catch (Exception e) when (e is VolumeException or ObjectUnavailableException)
        {
            throw new ProviderException($"failed to get service account token: {e.Message}");
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException or TimeoutException)
        {
            throw new ProviderException($"failed to get service account: {e.Message}");
        }
    }
}
