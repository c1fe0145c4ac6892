using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>The objects whose owner references name another object.</summary>
internal static class OwnedObjects
{
    public static async Task<IReadOnlyList<ReplicaSet>> ReplicaSetsAsync(ApiSession session, Deployment owner,
        CancellationToken cancellationToken) =>
            Of(owner, (await session.ListAsync<ReplicaSetList>(ApiPath.Of<ReplicaSet>(owner.Namespace), cancellationToken)).Items);

    public static async Task<IReadOnlyList<Pod>> PodsAsync(ApiSession session, IKubeObject owner, CancellationToken cancellationToken) =>
        Of(owner, (await session.ListAsync<PodList>(ApiPath.Of<Pod>(owner.Namespace), cancellationToken)).Items);

    public static async Task<IReadOnlyList<ControllerRevision>> RevisionsAsync(ApiSession session, IKubeObject owner,
        CancellationToken cancellationToken) => Of(owner,
            (await session.ListAsync<ControllerRevisionList>(ApiPath.Of<ControllerRevision>(owner.Namespace), cancellationToken)).Items);

    private static IReadOnlyList<T> Of<T>(IKubeObject owner, IReadOnlyList<T> all)
        where T : IKubeObject => [.. all.Where(o => o.Metadata?.OwnerReferences?.Any(r => r.Uid == owner.Uid) == true)];
}
