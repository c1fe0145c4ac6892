using MiniKube.Node.Kubelet.Images;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>The repository of an image, read with one set of credentials from the first host that has the requested content.</summary>
/// <param name="owner">The namespace that pulls it.</param>
public sealed class Repository(IEnumerable<RegistryHost> hosts, ImageName name, Cri.AuthConfig? credentials, string owner) : IDisposable
{
    private const int MaxIndexDepth = 3;
    private readonly RegistrySession[] _sessions =
        [.. hosts.Select(host => new RegistrySession(host, name, CredentialsFor(host, credentials), owner))];

    public string Name => $"{name.Registry}/{name.Repository}";

    public bool IsAnonymous => credentials is null;

    /// <summary>Returns the digest of the image, if the registry allows access. Docker Hub does not count a HEAD as a pull.</summary>
    public async Task<string> ResolveAsync(CancellationToken cancellationToken)
    {
        var path = "manifests/" + (name.Digest ?? name.Tag ?? "latest");
        using var response = await SendAsync(HttpMethod.Head, path, cancellationToken);
        var claimed = response.Headers.TryGetValues("Docker-Content-Digest", out var values) ? values.First() : null;
        if (claimed is not null && (name.Digest is null || claimed == name.Digest)) return Digests.Valid(claimed);
        var digest = Digests.Of(await ReadAsync(path, cancellationToken));
        Digests.Expect(name.Digest ?? digest, digest);
        return digest;
    }

    /// <param name="digest">The digest of a manifest, or of an index of manifests.</param>
    public async Task<ImageManifest> ManifestAsync(string digest, CancellationToken cancellationToken)
    {
        for (var depth = 0; depth <= MaxIndexDepth; depth++)
        {
            var document = ImageJson.Parse(await ReadVerifiedAsync("manifests", digest, cancellationToken));
            if (ImageManifest.ChooseFromIndex(document) is not { } next)
            {
                var config = await ReadVerifiedAsync("blobs", ImageManifest.ConfigDigest(document), cancellationToken);
                return ImageManifest.From(document, config);
            }
            digest = next;
        }
        throw new InvalidDataException($"the image has more than {MaxIndexDepth} nested indexes");
    }

    public Task<HttpResponseMessage> OpenAsync(Layer layer, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, "blobs/" + layer.Digest, cancellationToken);

    public void Dispose()
    {
        foreach (var session in _sessions) session.Dispose();
    }

    /// <summary>As in containerd, credentials that name a server go only to that server.</summary>
    private static Cri.AuthConfig? CredentialsFor(RegistryHost host, Cri.AuthConfig? auth) =>
        auth?.ServerAddress is "" || auth?.ServerAddress == host.ServerAddress ? auth : null;

    private async Task<byte[]> ReadVerifiedAsync(string kind, string digest, CancellationToken cancellationToken)
    {
        var content = await ReadAsync($"{kind}/{digest}", cancellationToken);
        Digests.Expect(digest, Digests.Of(content));
        return content;
    }

    private async Task<byte[]> ReadAsync(string path, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(HttpMethod.Get, path, cancellationToken);
        return await RegistrySession.ReadDocumentAsync(response, cancellationToken);
    }

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, CancellationToken cancellationToken)
    {
        var isByDigest = path.Contains(':');
        var capability = isByDigest ? "pull" : "resolve"; // only trusted hosts may resolve tags
        var failures = new List<Exception>();
        foreach (var session in _sessions.Where(s => s.Host.Capabilities.Contains(capability)))
        {
            try
            {
                return await session.SendAsync(method, path, cancellationToken);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                failures.Add(e);
            }
        }
        throw failures switch
        {
            [] => new HttpRequestException($"no host of {name.Registry} has the capability \"{capability}\""),
            [var only] => only,
            _ => new AggregateException(failures),
        };
    }
}
