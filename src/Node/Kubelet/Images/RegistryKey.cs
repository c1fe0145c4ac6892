using System.IO.Enumeration;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>The key of an entry in a pull secret, which says for which images it is. Follows the rules of Kubernetes' keyring.</summary>
/// <param name="Host">May have a port. A <c>*</c> stands for any text within one part of the name.</param>
/// <param name="Path">Empty, or the beginning of repositories, with a leading slash.</param>
public sealed record RegistryKey(string Host, string Path)
{
    private const int MaxHostLength = 300;

    /// <summary>The key that <c>docker login</c> writes for Docker Hub. It is used only if no other key matches.</summary>
    public bool IsDockerHub => this is { Host: "index.docker.io" or "registry-1.docker.io", Path: "" };

    /// <summary>Drops the scheme and the version of the API, as in <c>https://example.com/v2/team</c>.</summary>
    public static RegistryKey Parse(string key)
    {
        if (key.Split("://", 2) is ["http" or "https", var rest]) key = rest;
        var slash = key.IndexOf('/');
        var (host, path) = slash < 0 ? (key, "") : (key[..slash], key[slash..]);
        if (path.Split('/', 3) is ["", "v1" or "v2", ..]) path = path["/v2".Length..];
        return new RegistryKey(host, path == "/" ? "" : path);
    }

    public bool Matches(ImageName image)
    {
        if (Host.Length > MaxHostLength || !$"/{image.Repository}".StartsWith(Path, StringComparison.Ordinal)) return false;
        var ((patterns, port), (parts, imagePort)) = (Split(Host), Split(image.Registry));
        return port == imagePort && patterns.Length == parts.Length
            && patterns.Zip(parts).All(pair => FileSystemName.MatchesSimpleExpression(pair.First, pair.Second, ignoreCase: false));
    }

    public override string ToString() => Host + Path;

    private static (string[] Parts, string Port) Split(string host) =>
        host.LastIndexOf(':') is var colon && colon > host.LastIndexOf(']')
            ? (host[..colon].Split('.'), host[(colon + 1)..])
            : (host.Split('.'), "");
}
