using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Simulated;

/// <summary>Reads, kills and starts simulated nodes. They have no processes, so all of this goes through their Node objects.</summary>
public sealed class SimulatedNodes(KubeClient client)
{
    /// <summary>The label that the simulator gives its nodes.</summary>
    public const string Label = "simulator.mk.dev/pool";

    /// <summary>The annotation that tells the simulator that a node is dead.</summary>
    public const string DeadAnnotation = "simulator.mk.dev/dead";

    private const string DeadValue = "true";

    /// <summary>The API server keeps one time for each manager, so no other write of <c>mk</c> uses this one.</summary>
    private static readonly WriteOptions KillOptions = new() { FieldManager = "mk-kill" };

    public static bool IsSimulated(Node node) => node.Labels.ContainsKey(Label);

    public static bool IsDead(Node node) => node.Annotations.GetValueOrDefault(DeadAnnotation) == DeadValue;

    public async Task<IReadOnlyList<Node>> ListAsync(CancellationToken cancellationToken) =>
        InOrder((await client.Resource<Node>().ListAsync(null, null, cancellationToken).ConfigureAwait(false)).Items);

    /// <summary>No more of a node than its status needs.</summary>
    internal static Node Essentials(Node node) => new()
    {
        Metadata = node.Identity with
        {
            Labels = Only(node.Labels, Label),
            Annotations = Only(node.Annotations, DeadAnnotation),
            ManagedFields = KillOf(node) is { } kill ? [kill] : null,
        },
        Status = NodeStrain.Essentials(node).Status,
    };

    public Task SetDeadAsync(string name, bool isDead, CancellationToken cancellationToken)
    {
        var metadata = new JsonObject { ["annotations"] = new JsonObject { [DeadAnnotation] = isDead ? DeadValue : null } };
        var patch = Encoding.UTF8.GetBytes(new JsonObject { ["metadata"] = metadata }.ToJsonString());
        return client.Resource<Node>().PatchAsync(null, name, PatchKind.Merge, patch, null, KillOptions, cancellationToken);
    }

    /// <summary>The simulated ones, with node-2 before node-10.</summary>
    internal static IReadOnlyList<Node> InOrder(IEnumerable<Node> nodes) =>
        [.. nodes.Where(IsSimulated).OrderBy(n => n.Name.Length).ThenBy(n => n.Name, StringComparer.Ordinal)];

    /// <summary>The node in the form of a process, with the status that the API shows as its role.</summary>
    /// <param name="hostResponds">Without the host, only the last known state of the Node is available.</param>
    internal static ProcessStatus StatusOf(Node node, bool hostResponds) => new()
    {
        Process = new ProcessSpec
        {
            Name = node.Name,
            Kind = ProcessKind.SimulatedNode,
            FileName = "",
            Arguments = [],
            Address = "",
            LogFile = "",
        },
        State = !hostResponds ? ProcessStatus.UnknownState : IsDead(node) ? "stopped" : "running",
        StateSince = hostResponds ? KillOf(node)?.Time?.Value : null,
        Role = node.IsReady ? "Ready" : "NotReady",
        Reason = !hostResponds ? "the host does not respond"
            : IsDead(node) ? $"dead; start it with `mk start {node.Name}`"
            : node.IsReady ? NodeStrain.Describe(NodeStrain.Of(node)) : "not Ready",
    };

    /// <summary>The API server's record of the write that has killed the node; null if the node is alive, or there is no record.</summary>
    private static ManagedFieldsEntry? KillOf(Node node) =>
        IsDead(node) ? node.Metadata?.ManagedFields?.FirstOrDefault(OwnsDeadAnnotation) : null;

    private static bool OwnsDeadAnnotation(ManagedFieldsEntry entry)
    {
        var fields = entry.FieldsV1 ?? default;
        foreach (var name in (string[])["f:metadata", "f:annotations", $"f:{DeadAnnotation}"])
        {
            if (fields.ValueKind != JsonValueKind.Object || !fields.TryGetProperty(name, out fields)) return false;
        }

        return true;
    }

    private static Dictionary<string, string>? Only(IReadOnlyDictionary<string, string> all, string key) =>
        all.TryGetValue(key, out var value) ? new(StringComparer.Ordinal) { [key] = value } : null;
}
