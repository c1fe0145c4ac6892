namespace MiniKube.Machinery.Api.Patch;

/// <summary>A patch that cannot be applied. <see cref="IsMalformed"/>: the patch itself is wrong (400); otherwise it does not
/// fit the object as it is now (422).</summary>
public sealed class PatchException(string message, bool isMalformed) : Exception(message)
{
    public bool IsMalformed { get; } = isMalformed;

    /// <summary>A test operation found another value.</summary>
    public bool IsFailedTest { get; init; }

    /// <summary>A pointer leads nowhere, and the message does not name the operation yet.</summary>
    internal bool IsMissing { get; init; }

    /// <summary>Kubernetes answers this malformed patch with 500.</summary>
    internal bool IsUnclassified { get; private init; }

    /// <summary>The patch is correct, but exceeds a limit.</summary>
    public bool IsTooLarge { get; init; }

    internal static PatchException Unclassified(string message) => new(message, isMalformed: true) { IsUnclassified = true };
}
