namespace MiniKube.Node.Kubelet.Images;

/// <summary>The node's credentials for the mirrors of an image's registry.</summary>
/// <param name="Logins">In the order of the mirrors. Each names its mirror as the server, so the runtime sends it to no other host.</param>
/// <param name="RegistryAddress">Set if every mirror has a login, so that no mirror needs the registry's credentials.</param>
internal sealed record MirrorLogins(IReadOnlyList<NodeCredential> Logins, string? RegistryAddress)
{
    /// <param name="hosts">Those of the image's registry, in the order in which the runtime tries them.</param>
    /// <param name="findCredentials">Looks up the node's credentials for an image.</param>
    public static async Task<MirrorLogins> FindAsync(ImageName image, IReadOnlyList<RegistryHost> hosts,
        Func<ImageName, Task<List<NodeCredential>>> findCredentials)
    {
        var registry = image.Registry is "docker.io" ? "registry-1.docker.io" : image.Registry;
        var mirrors = hosts.Where(host => !string.Equals(host.Authority, registry, StringComparison.Ordinal)).ToList();
        List<NodeCredential> logins = [];
        var hasAllLogins = mirrors.Count > 0;
        foreach (var mirror in mirrors)
        {
            var found = await findCredentials(NameAt(mirror, image));
            logins.AddRange(found.Select(login => login with { Auth = Restrict(login.Auth, mirror.ServerAddress) }));
            hasAllLogins &= found.Count > 0;
        }

        // If hosts.toml replaces the registry with another server, that server needs the registry's credentials.
        var includesRegistry = mirrors.Count < hosts.Count;
        return new MirrorLogins(logins, hasAllLogins && includesRegistry ? "https://" + registry : null);
    }

    /// <summary>The registry's credentials as they are passed to the runtime. containerd also offers them to each mirror that asks for a
    /// login, which is how a pull secret works through a mirror.</summary>
    public Cri.AuthConfig ForRegistry(Cri.AuthConfig credentials) =>
        RegistryAddress is null ? credentials : Restrict(credentials, RegistryAddress);

    /// <summary>A mirror at <c>/v2/proxy</c> has the repository <c>app</c> as <c>proxy/app</c>.</summary>
    private static ImageName NameAt(RegistryHost mirror, ImageName image)
    {
        var prefix = RegistryKey.Parse(mirror.Url.AbsoluteUri).Path;
        return image with { Registry = mirror.Authority, Repository = $"{prefix}/{image.Repository}".TrimStart('/') };
    }

    private static Cri.AuthConfig Restrict(Cri.AuthConfig credentials, string serverAddress) =>
        new(credentials) { ServerAddress = serverAddress };
}
