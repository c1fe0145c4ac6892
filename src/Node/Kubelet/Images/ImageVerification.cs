namespace MiniKube.Node.Kubelet.Images;

/// <summary>Decides for which of the images on the node a pod must show that it could pull them.</summary>
/// <param name="Policy">The value of <c>imagePullCredentialsVerificationPolicy</c>.</param>
/// <param name="Allowlist">Names without tags, and prefixes that end in <c>/*</c>.</param>
public sealed record ImageVerification(string Policy, IReadOnlyList<string> Allowlist)
{
    private const string Never = "NeverVerify";
    private const string ExceptPreloaded = "NeverVerifyPreloadedImages";
    private const string ExceptAllowlisted = "NeverVerifyAllowlistedImages";
    private const string Always = "AlwaysVerify";

    public static ImageVerification Default { get; } = new(ExceptPreloaded, []);

    /// <summary>Whether an image that the kubelet has not pulled must be verified too.</summary>
    public bool IncludesPreloaded => Policy is ExceptAllowlisted or Always;

    /// <exception cref="FormatException">The policy or a pattern is invalid.</exception>
    internal static ImageVerification Parse(string? policy, IReadOnlyList<string> allowlist)
    {
        if (policy is not (null or Never or ExceptPreloaded or ExceptAllowlisted or Always))
            throw new FormatException($"option \"{policy}\" specified for imagePullCredentialsVerificationPolicy. "
                + $"Valid options are \"{Never}\", \"{ExceptPreloaded}\", \"{ExceptAllowlisted}\" or \"{Always}\"");
        if (allowlist.Count > 0 && policy != ExceptAllowlisted)
            throw new FormatException("can't set `preloadedImagesVerificationAllowlist` if `imagePullCredentialsVerificationPolicy` "
                + $"is not \"{ExceptAllowlisted}\"");

        foreach (var pattern in allowlist)
        {
            if (ProblemOf(pattern) is { } problem)
                throw new FormatException($"invalid image pattern in `preloadedImagesVerificationAllowlist`: {problem}: {pattern}");
        }

        return new ImageVerification(policy ?? ExceptPreloaded, allowlist);
    }

    /// <param name="image">As the pod names it. As in Kubernetes, <c>nginx</c> does not match <c>docker.io/library/nginx</c>.</param>
    internal bool Exempts(string image)
    {
        var name = WithoutTag(image);
        return Policy == Never || Allowlist.Any(pattern =>
            IsPrefix(pattern) ? name.StartsWith(pattern[..^1], StringComparison.Ordinal) : name == pattern);
    }

    private static string? ProblemOf(string pattern)
    {
        var name = IsPrefix(pattern) ? pattern[..^2] : pattern;
        if (pattern != pattern.Trim())
            return "leading/trailing spaces are not allowed";
        if (name.Length == 0)
            return "at least registry hostname is required";
        if (name.Contains('*', StringComparison.Ordinal))
            return "not a valid wildcard pattern, only patterns ending with '/*' are allowed";
        if (IsPrefix(pattern))
            return null;
        if (ImageName.Parse(name) is null)
            return "failed to parse as an image name";

        return WithoutTag(name) == name ? null : "neither tag nor digest is accepted in an image reference";
    }

    private static bool IsPrefix(string pattern) => pattern.EndsWith("/*", StringComparison.Ordinal);

    /// <summary>Removes the digest too.</summary>
    private static string WithoutTag(string image)
    {
        var name = image.Split('@')[0];
        var colon = name.LastIndexOf(':');
        return colon > name.LastIndexOf('/') ? name[..colon] : name;
    }
}
