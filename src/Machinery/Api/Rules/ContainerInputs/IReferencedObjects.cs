using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>ConfigMaps and Secrets that pods refer to. The kubelet watches each object, or polls it if its namespace has used
/// its share of watches, from the first request until the last pod that asked is forgotten.</summary>
public interface IReferencedObjects
{
    /// <returns>Null when the API server says that there is none.</returns>
    /// <exception cref="ObjectUnavailableException">The API server could not be asked in time, and nothing is cached.</exception>
    Task<ConfigMap?> ConfigMapAsync(Pod pod, string name, CancellationToken cancellationToken);

    /// <inheritdoc cref="ConfigMapAsync"/>
    Task<Secret?> SecretAsync(Pod pod, string name, CancellationToken cancellationToken);
}

/// <summary>An object could not be read for now; worth another try.</summary>
public sealed class ObjectUnavailableException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Whether the pod, its namespace or the node has reached a limit.</summary>
    public bool IsOverLimit { get; init; }
}
