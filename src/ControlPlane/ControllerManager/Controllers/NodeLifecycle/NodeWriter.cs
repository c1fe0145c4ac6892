using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;

/// <summary>Patches the fields of nodes and pods that the controller manages, without touching other fields.</summary>
internal sealed class NodeWriter(KubeClient client)
{
    private readonly ResourceClient<Node> _nodes = client.Resource<Node>();

    /// <summary>Fails if the node changed since it was read, so that newer conditions are not reverted. Replaces the whole list,
    /// because a strategic merge patch would keep repeated types.</summary>
    public Task<Node> WriteConditionsAsync(Node node, IReadOnlyList<NodeCondition> conditions, CancellationToken cancellationToken)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = node.Uid, ["resourceVersion"] = node.ResourceVersion },
            ["status"] =
                new JsonObject
                {
                    ["conditions"] =
                    new JsonArray([.. conditions.Select(ApiJson.ToDocument)])
                },
        };
        return _nodes.PatchAsync(null, node.Name, PatchKind.Merge, patch, "status", cancellationToken);
    }

    /// <summary>Fails if the node changed since it was read, so that the taints of other writers are not lost.</summary>
    public Task WriteTaintsAsync(Node node, IReadOnlyList<Taint> taints, CancellationToken cancellationToken)
    {
        JsonNode? list = taints.Count == 0
            ? null
            : new JsonArray([.. taints.Select(ApiJson.ToDocument)]);
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = node.Uid, ["resourceVersion"] = node.ResourceVersion },
            ["spec"] = new JsonObject { ["taints"] = list },
        };
        return _nodes.PatchAsync(null, node.Name, PatchKind.Merge, patch, null, cancellationToken);
    }

    /// <summary>Copies the labels of the operating system and the architecture to their deprecated names, which old manifests select.
    /// </summary>
    public async Task WriteBetaLabelsAsync(Node node, CancellationToken cancellationToken)
    {
        var labels = new JsonObject();
        foreach (var label in (string[])[WellKnownLabels.OperatingSystem, WellKnownLabels.Architecture])
        {
            var beta = "beta." + label;
            if (node.Labels.TryGetValue(label, out var value) && node.Labels.GetValueOrDefault(beta) != value) labels[beta] = value;
        }

        if (labels.Count == 0) return;
        var patch = new JsonObject { ["metadata"] = new JsonObject { ["uid"] = node.Uid, ["labels"] = labels } };
        await _nodes.PatchAsync(null, node.Name, PatchKind.Merge, patch, null, cancellationToken);
    }

    /// <summary>Fails if the pod changed since it was read, because it may have been marked already.</summary>
    public Task MarkNotReadyAsync(Pod pod, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = pod.Uid, ["resourceVersion"] = pod.ResourceVersion },
            ["status"] = new JsonObject
            {
                ["conditions"] =
                    new JsonArray(
                        new JsonObject { ["type"] = "Ready", ["status"] = "False", ["lastTransitionTime"] = new Time(now).ToString() }),
            },
        };
        return client.Resource<Pod>().PatchAsync(pod.Namespace, pod.Name, PatchKind.StrategicMerge, patch, "status", cancellationToken);
    }
}
