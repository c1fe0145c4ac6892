using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Composition.LiveServers;

/// <summary>Updates the stored Endpoints and EndpointSlices of the Service. Writes only what differs.</summary>
/// <param name="followsLeases">Whether the addresses are those of the live servers, and not that of a flag.</param>
public sealed class KubernetesObjects(IObjectReader reader, IObjectWriter writer, bool followsLeases)
{
    private const string Namespace = KubernetesDocuments.Namespace;

    private readonly StandardObjects _objects = new(reader, writer) { AlwaysReplaces = followsLeases };

    public async Task ReconcileAsync(IReadOnlyList<ServerAddress> servers, CancellationToken cancellationToken)
    {
        Task endpoints = _objects.KeepAsync(reader.Resource("", "endpoints"), new ApiObject(KubernetesDocuments.Endpoints(servers)),
            cancellationToken);
        ResourceDescriptor slices = reader.Resource("discovery.k8s.io", "endpointslices");
        IReadOnlyDictionary<string, JsonObject> wanted = KubernetesDocuments.Slices(servers);
        IEnumerable<Task> sliceWrites = wanted.Values.Select(slice => _objects.KeepAsync(slices, new ApiObject(slice), cancellationToken));
        await Task.WhenAll([endpoints, .. sliceWrites]);
        if (!followsLeases)
            return; // a server without the flag would create its slices again
        ObjectSnapshot known = await reader.SnapshotAsync(slices, cancellationToken);
        foreach (StoredObject slice in known.InNamespace(Namespace).Where(s => IsOurs(s) && !wanted.ContainsKey(s.Name)).ToList())
            await DeleteAsync(slices, slice.Name, cancellationToken);
    }

    private static bool IsOurs(StoredObject slice) =>
        slice.Labels.TryGetValue("kubernetes.io/service-name", out string? service) && service == KubernetesDocuments.Name;

    private async Task DeleteAsync(ResourceDescriptor resource, string name, CancellationToken cancellationToken)
    {
        try
        {
            await writer.DeleteAsync(null, resource, Namespace, name, null, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // already deleted
        }
    }
}
