using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Drills;

internal static class Nodes
{
    /// <summary>The names of the nodes that are not Ready according to the API.</summary>
    public static async Task<IReadOnlyList<string>> NotReadyAsync(KubeClient client, CancellationToken cancellationToken) =>
    [
        .. (await client.Resource<Node>().ListAsync(null, null, cancellationToken)).Items
            .Where(n => !n.IsReady)
            .Select(n => n.Name),
    ];
}
