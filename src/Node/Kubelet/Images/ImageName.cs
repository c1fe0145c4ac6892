using System.Text.RegularExpressions;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>An image reference taken apart as registries do it.</summary>
public sealed partial record ImageName(string Registry, string Repository, string? Tag, string? Digest)
{
    private const string Hub = "docker.io";
    private const int MaxNameLength = 255;

    /// <summary>Allows for the longest valid name, tag and digest.</summary>
    private const int MaxLength = 1024;

    /// <returns>Null if the text is not an image reference that a pod may use.</returns>
    public static ImageName? Parse(string text)
    {
        if (text.Length > MaxLength) return null;
        string? digest = null, tag = null;
        var rest = text;
        if (rest.IndexOf('@') is var at and >= 0) (rest, digest) = (rest[..at], rest[(at + 1)..]);
        if (rest.LastIndexOf(':') is var colon and >= 0 && rest.IndexOf('/', colon) < 0) (rest, tag) = (rest[..colon], rest[(colon + 1)..]);
        var slash = rest.IndexOf('/', StringComparison.Ordinal);
        var first = slash < 0 ? "" : rest[..slash];
        var hasRegistry = first.Contains('.') || first.Contains(':') || first == "localhost";
        var (registry, repository) = hasRegistry ? (first, rest[(slash + 1)..]) : (Hub, rest);
        if (registry == FixedName.Registry) return null; // such a name could lead to a private image, and has no access record
        // The runtime knows an image by one name, however it is written. Access to it is recorded by that name, too.
        if (registry == "index." + Hub) registry = Hub;
        if (registry == Hub && !repository.Contains('/')) repository = "library/" + repository;
        var name = new ImageName(registry, repository, tag, digest);
        return registry.Length + repository.Length < MaxNameLength && Grammar().IsMatch(name.ToString()) ? name : null;
    }

    /// <summary>Explains, in the words of Kubernetes, why <see cref="Parse"/> has refused the text.</summary>
    internal static string WhyInvalid(string text)
    {
        var repository = ImagePull.WithRegistry(text).Split('/', 2)[1].Split(':')[0];
        if (repository.Any(char.IsUpper)) return $"invalid reference format: repository name ({repository}) must be lowercase";
        return repository.Length > MaxNameLength
            ? $"repository name must not be more than {MaxNameLength} characters"
            : "invalid reference format";
    }

    /// <summary>Whether no tag, or the tag latest, and no digest is named: then the default is to pull always.</summary>
    public bool IsLatest => Digest is null && Tag is null or "latest";

    /// <summary>Returns the image's digest reference in this repository, or null if it was not pulled from there.</summary>
    public string? RepoDigestOf(Cri.Image image) =>
        image.RepoDigests.FirstOrDefault(name => name.StartsWith($"{Registry}/{Repository}@{Digest}", StringComparison.Ordinal));

    /// <summary>Whether the image was loaded, and so cannot be pulled again. Checks each tag, because any tenant can add a digest by
    /// pulling a copy of the image.</summary>
    public static bool IsImported(Cri.Image image) => image.RepoTags.Any(tag => Parse(tag)?.RepoDigestOf(image) is null);

    /// <summary>The full reference, with the tag <c>latest</c> where none is given.</summary>
    public override string ToString() =>
        $"{Registry}/{Repository}" + (Tag is not null ? ":" + Tag : Digest is null ? ":latest" : "") + (Digest is null ? "" : "@" + Digest);

    /// <summary>The parts of a name become parts of URLs and paths.</summary>
    [GeneratedRegex("""
        ^ ([a-zA-Z0-9]+ ((\. | -+) [a-zA-Z0-9]+)* | \[ [a-fA-F0-9:]+ \]) (: [0-9]+)?
        (/ [a-z0-9]+ ((\. | __? | -+) [a-z0-9]+)*)+
        (: [a-zA-Z0-9_] [a-zA-Z0-9_.-]{0,127})?
        (@ [a-z0-9]+ : [a-f0-9]+)? \z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Grammar();
}
