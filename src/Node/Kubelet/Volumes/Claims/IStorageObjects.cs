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

    /// <exception cref="ObjectUnavailableException">The API server did not answer, or the claim has changed since it was read.</exception>
    Task<PersistentVolumeClaim> UpdateStatusAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken);
}

/// <inheritdoc/>
public sealed class StorageObjects(KubeClient client) : IStorageObjects
{
    public Task<T?> FindAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject => CallAsync(() => client.Resource<T>().FindAsync(ns, name, cancellationToken));

    public Task<PersistentVolumeClaim> UpdateStatusAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken) =>
        CallAsync(() => client.Resource<PersistentVolumeClaim>().UpdateStatusAsync(claim, cancellationToken));

    private static async Task<T> CallAsync<T>(Func<Task<T>> request)
    {
        try
        {
            return await request();
        }
        catch (Exception e) when (e is HttpRequestException or IOException or StatusException or TimeoutException)
        {
            throw new ObjectUnavailableException(e.Message, e);
        }
    }
}
