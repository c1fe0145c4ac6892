using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Addons.Metrics.Scraping;

/// <summary>Asks the API server which objects exist. Users decide how large the objects are and how often metrics are requested, so only
/// names are kept, and only a few lists are read at a time: one of each namespace, so that none can make the others wait.
/// Thread-safe.</summary>
internal sealed class ObjectNames(KubeClient client) : IDisposable
{
    private const int Concurrent = 4;

    private readonly SemaphoreSlim _turns = new(Concurrent);
    private readonly KeyedLocks _namespaces = new();

    public async Task<HashSet<(string Namespace, string Name)>> ListAsync<T>(string? ns, ListOptions selection,
        CancellationToken cancellationToken)
    {
        using var turn = await _namespaces.EnterAsync(ns, cancellationToken);
        await _turns.WaitAsync(cancellationToken);
        try
        {
            // The metrics server is not allowed to read whole pods, because a stolen node could use its token.
            var projection = typeof(T) == typeof(Pod) ? "network" : null;
            var list = await client.Metadata(BuiltInResources.Of<T>()).Keeping(o => o with { Metadata = o.Identity })
                .ListAsync(ns, selection with { ResourceVersion = "0", Projection = projection }, cancellationToken);
            return [.. list.Items.Select(o => (o.Namespace, o.Name))];
        }
        finally
        {
            _turns.Release();
        }
    }

    public void Dispose() => _turns.Dispose();
}
