using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>The annotations of a Node that say how its pods are reached. All proxies read them, so both ends of a path agree.</summary>
public static class NodePodNetwork
{
    /// <summary>The cluster's <c>--pod-network</c>, as the machine's agent knows it.</summary>
    public const string ModeKey = "mk.dev/pod-network";

    /// <summary>Has the value <see cref="Dropped"/> if the machine's network is known to drop packets with the addresses of pods.</summary>
    public const string DirectRoutesKey = "mk.dev/direct-routes";

    public const string Dropped = "dropped";

    public static string? ModeOf(Node node) => node.Annotations.GetValueOrDefault(ModeKey);

    public static bool DropsDirectRoutes(Node node) => node.Annotations.GetValueOrDefault(DirectRoutesKey) == Dropped;

    /// <param name="annotations">A null value removes its annotation.</param>
    public static Task AnnotateAsync(KubeClient client, string node, JsonObject annotations, CancellationToken cancellationToken) =>
        client.Resource<Node>().PatchAsync(null, node, PatchKind.Merge,
            new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = annotations } }, null, cancellationToken);
}
