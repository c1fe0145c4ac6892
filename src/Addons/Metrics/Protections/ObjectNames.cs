using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Limits;

namespace MiniKube.Addons.Metrics.Protections;

/// <summary>Asks the API server which objects exist. Users decide how large the objects are and how often metrics are requested, so only
/// names are kept, and only a few lists are read at a time. Thread-safe.</summary>
internal sealed class ObjectNames(KubeClient client)
{
    private static readonly Limit Lists = new("metrics-lists", 4, "lists")
    {
        Rule = "The lists of pods or nodes that the metrics server reads at the same time. The others wait.",
        InKubernetes = "metrics-server keeps the metadata of all pods in memory.",
    };

    private readonly KeyedConcurrency _all = new(Lists);

    public async Task<HashSet<(string Namespace, string Name)>> ListAsync<T>(string? ns, ListOptions selection,
        CancellationToken cancellationToken)
    {
        using var turn = await _all.EnterAsync("", cancellationToken);
        // The metrics server is not allowed to read whole pods, because a stolen node could use its token.
        var projection = typeof(T) == typeof(Pod) ? "network" : null;
        var list = await client.Metadata(BuiltInResources.Of<T>()).Keeping(o => o with { Metadata = o.Identity })
            .ListAsync(ns, selection with { ResourceVersion = "0", Projection = projection }, cancellationToken);
        return [.. list.Items.Select(o => (o.Namespace, o.Name))];
    }
}
