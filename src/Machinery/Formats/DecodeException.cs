namespace MiniKube.Machinery.Formats;

/// <summary>A body that is not JSON, or does not fit the schema. The message is what the client is shown after the kind.</summary>
public sealed class DecodeException(string message, bool isSyntax = false) : Exception(message)
{
    /// <summary>The text is not JSON at all, so not even its kind is known.</summary>
    public bool IsSyntax { get; } = isSyntax;

    /// <summary>The JSON is too deep or has too many values.</summary>
    public bool ExceedsLimits { get; init; }

    /// <summary>The message for the result of a strategic merge patch, if Kubernetes words it differently.</summary>
    public string? AfterStrategicMerge { get; init; }
}
