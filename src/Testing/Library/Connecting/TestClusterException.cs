using System.Net;

namespace MiniKube.Testing;

/// <summary>A cluster could not be started or reached, or has refused a request.</summary>
public sealed class TestClusterException : Exception
{
    internal TestClusterException(string message, Exception? inner = null)
        : base(message, inner)
    {
    }

    /// <summary>The status of the refusal, or null if there was no response.</summary>
    public HttpStatusCode? StatusCode { get; internal init; }

    /// <summary>The reason that the API server gave, such as <c>NotFound</c> or <c>Invalid</c>; otherwise null.</summary>
    public string? Reason { get; internal init; }
}
