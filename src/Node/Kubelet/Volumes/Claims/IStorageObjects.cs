using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Volumes.Claims;

/// <summary>Reads single objects at the moment a volume is mounted. Nodes may not watch claims, volumes and attachments.</summary>
public interface IStorageObjects
{
    /// <returns>Null if there is no such object.</returns>
    /// <exception cref="ObjectUnavailableException">The API server did not answer, or refused.</exception>
    Task<T?> FindAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject;
}

/// <inheritdoc/>
public sealed class StorageObjects(KubeClient client) : IStorageObjects
{
    public async Task<T?> FindAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        try
        {
            return await client.Resource<T>().FindAsync(ns, name, cancellationToken);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or StatusException or TimeoutException)
        {
            throw new ObjectUnavailableException(e.Message, e);
        }
    }
}
