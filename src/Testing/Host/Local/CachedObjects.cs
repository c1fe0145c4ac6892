using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Local;

/// <summary>Reads the caches of the API server, so that nothing shows in the journal, and no fault or webhook interferes.</summary>
internal sealed class CachedObjects(IObjectReader reader)
{
    public async Task<T?> FindAsync<T>(string coreResource, string ns, string name, CancellationToken cancellationToken)
        where T : class => (await SnapshotAsync("", coreResource, cancellationToken)).Find(ns, name)?.As<T>();

    public ValueTask<ObjectSnapshot> SnapshotAsync(string group, string resource, CancellationToken cancellationToken) =>
        reader.SnapshotAsync(reader.Resource(group, resource), cancellationToken);

    public async Task<IEnumerable<StoredObject>> ListAsync(string group, string resource, CancellationToken cancellationToken) =>
        (await SnapshotAsync(group, resource, cancellationToken)).Readable.Range();

    /// <summary>Includes all earlier writes, because an operator may call a Service that it has just created.</summary>
    public async Task<CallMap> CallMapAsync(CancellationToken cancellationToken)
    {
        return new([.. (await FreshAsync("services")).Select(stored => stored.As<Service>())],
            [.. (await FreshAsync("pods")).Select(stored => stored.As<Pod>()).Where(pod => !pod.IsTerminal)],
            [.. (await FreshAsync("namespaces")).Select(stored => stored.Name)]);

        async Task<IEnumerable<StoredObject>> FreshAsync(string resource) =>
            (await reader.FreshSnapshotAsync(reader.Resource("", resource), cancellationToken)).Readable.Range();
    }

    public async Task<IReadOnlyList<Workload>> WorkloadsAsync(IEnumerable<WorkloadKind> kinds, CancellationToken cancellationToken)
    {
        List<Workload> all = [];
        foreach (var kind in kinds) all.AddRange((await ListAsync(kind.Group, kind.Plural, cancellationToken)).Select(kind.Read));
        return all;
    }
}
