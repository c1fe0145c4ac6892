using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>A token, a client certificate, or both.</summary>
public sealed record ClientCredential
{
    public string? Token { get; init; }

    public PemSource? Certificate { get; init; }

    public PemSource? Key { get; init; }

    /// <summary>Null if it is valid until the server refuses it.</summary>
    public DateTimeOffset? Expires { get; init; }
}

/// <summary>Keeps a credential until it expires or is refused. Requests that need a new one at the same time share it.</summary>
/// <param name="fetch">Throws <see cref="KubeConfigException"/> if it gets no credential.</param>
public sealed class CredentialSource(Func<CancellationToken, Task<ClientCredential>> fetch, TimeProvider time)
{
    private readonly Lock _gate = new();
    private Task<ClientCredential>? _current;

    /// <param name="refused">A credential that the server has answered with 401.</param>
    /// <exception cref="HttpRequestException">There is no credential.</exception>
    public async Task<ClientCredential> GetAsync(ClientCredential? refused, CancellationToken cancellationToken)
    {
        Task<ClientCredential>? seen;
        lock (_gate) seen = _current;
        var isUsable = seen is { IsCompleted: false } || (seen is { IsCompletedSuccessfully: true } && IsUsable(await seen, refused));
        lock (_gate)
        {
            if (!isUsable && _current == seen) _current = Task.Run(() => fetch(cancellationToken), cancellationToken);
            seen = _current!;
        }

        try
        {
            return await seen.WaitAsync(cancellationToken);
        }
        catch (KubeConfigException e)
        {
            throw new HttpRequestException(HttpRequestError.UserAuthenticationError, $"getting credentials: {e.Message}");
        }
    }

    private bool IsUsable(ClientCredential credential, ClientCredential? refused) =>
        !ReferenceEquals(credential, refused) && !(credential.Expires <= time.GetUtcNow());
}
