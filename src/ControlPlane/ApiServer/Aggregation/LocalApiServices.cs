using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiRegistration;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Keeps an APIService for each group version that the API servers serve themselves, so that clients find all groups there. An
/// APIService that someone else has created is left alone.</summary>
internal sealed class LocalApiServices(IObjectReader reader, IObjectWriter writer)
{
    private const string Managed = "kube-aggregator.kubernetes.io/automanaged";

    /// <param name="services">All APIServices. The definitions are read afterwards, so that no APIService is newer than its
    /// definition.</param>
    public async ValueTask SyncAsync(ObjectSnapshot services, IReadOnlyList<ResourceDescriptor> builtIn,
        CancellationToken cancellationToken)
    {
        ObjectSnapshot definitions = await reader.SnapshotAsync(CustomResourceDefinitionResource.Descriptor, cancellationToken);
        Dictionary<string, APIService> wanted = Wanted(builtIn, definitions);
        List<APIService> missing = [.. wanted.Values.Where(service => services.Find("", service.Name) is null)];
        await Task.WhenAll(missing.Select(service => CreateAsync(service, cancellationToken)));

        IEnumerable<StoredObject> unwanted = services.Items.Range()
            .Where(stored => stored.Labels.GetValueOrDefault(Managed) is "true" or "onstart" && !wanted.ContainsKey(stored.Name));
        await Task.WhenAll(unwanted.Select(stored => DeleteAsync(stored, cancellationToken)));
    }

    private static Dictionary<string, APIService> Wanted(IReadOnlyList<ResourceDescriptor> builtIn, ObjectSnapshot definitions)
    {
        IEnumerable<(string Group, string Version)> custom = KnownDefinition.All(definitions)
            .Where(d => d.Object.Status.IsServed() && !DefinitionServing.IsBuiltIn(d))
            .SelectMany(d => d.Spec.Versions.Where(v => v.Served).Select(v => (d.Spec.Group, v.Name)));
        return builtIn.Select(r => (r.Group, r.Version)).Distinct().Select(v => Of(v.Group, v.Version, "onstart"))
            .Concat(custom.Distinct().Select(v => Of(v.Group, v.Version, "true")))
            .DistinctBy(s => s.Name)
            .ToDictionary(s => s.Name, StringComparer.Ordinal);
    }

    private static APIService Of(string group, string version, string managed)
    {
        (int groupPriority, int versionPriority) = ApiPriorities.Of(group, version);
        return new APIService
        {
            ApiVersion = "apiregistration.k8s.io/v1",
            Kind = "APIService",
            Metadata = new ObjectMeta { Name = $"{version}.{group}", Labels = new Dictionary<string, string> { [Managed] = managed } },
            Spec = new APIServiceSpec
            {
                Group = group.Length == 0 ? null : group,
                Version = version,
                GroupPriorityMinimum = groupPriority,
                VersionPriority = versionPriority,
            },
        };
    }

    private async Task CreateAsync(APIService service, CancellationToken cancellationToken)
    {
        try
        {
            await writer.CreateAsync(null, APIServiceResource.Descriptor, ApiObject.Of(service), cancellationToken);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            // created by another server meanwhile
        }
    }

    private async Task DeleteAsync(StoredObject stored, CancellationToken cancellationToken)
    {
        try
        {
            await writer.DeleteAsync(null, APIServiceResource.Descriptor, "", stored.Name,
                new DeleteOptions { Preconditions = new Preconditions { Uid = stored.Uid } }, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // deleted or replaced meanwhile
        }
    }
}
