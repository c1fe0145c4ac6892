namespace MiniKube.Node.Kubelet.Images;

/// <summary>Turns the error of a pull into the waiting state of a container, like Kubernetes' <c>evalCRIPullErr</c>. Pure.</summary>
internal static class PullErrors
{
    /// <summary>The reasons that the CRI defines. CRI-O begins its error with them.</summary>
    private static readonly (string Reason, string Cause)[] RuntimeReasons =
    [
        ("RegistryUnavailable", "the registry is unavailable"),
        ("SignatureValidationFailed", "the signature validation failed"),
    ];

    public static (string Reason, string Message) Explain(string image, string error)
    {
        foreach (var (reason, cause) in RuntimeReasons)
        {
            if (error.StartsWith(reason, StringComparison.Ordinal))
                return (reason, $"image pull failed for {image} because {cause}{error[reason.Length..]}");
        }

        return ("ErrImagePull", error);
    }

    public static bool IsRuntimeReason(string reason) =>
        RuntimeReasons.Any(known => string.Equals(known.Reason, reason, StringComparison.Ordinal));
}
