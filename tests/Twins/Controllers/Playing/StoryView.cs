using System.Text.Json.Nodes;

namespace MiniKube.Twins.Tests.Controllers.Playing;

/// <summary>The pods and nodes of a story, ordered by their state and not by their names, which are random or interchangeable.</summary>
internal sealed class StoryView
{
    public StoryView(IStoryCluster cluster, string ns, Names names)
    {
        PodView[] pods = [.. cluster.Objects("pods", ns).Select(pod => new PodView(pod, names))];
        Nodes =
        [
            .. cluster.Objects("nodes", ns).Select(node => new NodeView(node))
                .OrderBy(node => $"{node.State} {StatesOn(node)}", StringComparer.Ordinal)
                .ThenBy(node => node.Name, StringComparer.Ordinal),
        ];
        names.NumberNodes(Nodes.Select(node => node.Name));
        Pods =
        [
            .. pods.OrderBy(pod => $"{pod.State} {names.Normalize(pod.Node)}", StringComparer.Ordinal)
                .ThenBy(pod => pod.Details, StringComparer.Ordinal),
        ];

        string StatesOn(NodeView node) =>
            string.Join(',', pods.Where(pod => pod.Node == node.Name).Select(pod => pod.State).Order(StringComparer.Ordinal));
    }

    public IReadOnlyList<PodView> Pods { get; }

    public IReadOnlyList<NodeView> Nodes { get; }
}

internal sealed class PodView(JsonObject pod, Names names)
{
    public JsonObject Json => pod;

    public string Name => (string)pod["metadata"]!["name"]!;

    public string Uid => (string)pod["metadata"]!["uid"]!;

    public string Phase => (string?)pod["status"]?["phase"] ?? "";

    public bool IsBound => pod["spec"]!["nodeName"] is not null;

    /// <summary>The node that the pod is on, or that a DaemonSet has meant it for.</summary>
    public string Node => field ??= (string?)pod["spec"]!["nodeName"]
        ?? (string?)pod["spec"]!["affinity"]?["nodeAffinity"]?["requiredDuringSchedulingIgnoredDuringExecution"]?["nodeSelectorTerms"]?[0]
            ?["matchFields"]?[0]?["values"]?[0]
        ?? "";

    public bool IsReady => (string?)Condition("Ready")?["status"] == "True";

    public bool IsTerminating => pod["metadata"]!["deletionTimestamp"] is not null;

    /// <summary>Whether only a finalizer keeps the pod.</summary>
    public bool IsRemoved => (long?)pod["metadata"]!["deletionGracePeriodSeconds"] == 0;

    public bool HasEnded => Phase is "Succeeded" or "Failed";

    public int Restarts => (int?)pod["status"]?["containerStatuses"]?[0]?["restartCount"] ?? 0;

    /// <summary>Without the node.</summary>
    public string State => field ??= string.Join(' ', new[]
    {
        names.Normalize(Name),
        (string?)pod["spec"]!["containers"]![0]!["image"],
        Phase,
        IsBound ? null : "unbound",
        IsReady ? "ready" : null,
        Restarts > 0 ? $"restarts={Restarts}" : null,
        IsTerminating ? "terminating" : null,
        IsRemoved ? "removed" : null,
        pod["metadata"]!["ownerReferences"] is null ? "orphan" : null,
        pod["metadata"]!["labels"]?["app"] is null ? "unlabelled" : null,
    }.OfType<string>());

    /// <summary>Orders the pods that are in the same state.</summary>
    public string Details =>
        $"{Condition("DisruptionTarget")?["reason"]} {Condition("Ready")?["lastTransitionTime"]} {pod["metadata"]!["creationTimestamp"]}";

    private JsonNode? Condition(string type) =>
        pod["status"]?["conditions"]?.AsArray().FirstOrDefault(condition => (string?)condition!["type"] == type);
}

internal sealed class NodeView(JsonObject node)
{
    public string Name => (string)node["metadata"]!["name"]!;

    /// <summary>Whether the story has stopped the node's kubelet.</summary>
    public bool IsSilent => node["metadata"]!["annotations"]?["silent"] is not null;

    public bool IsSelected => node["metadata"]!["labels"]?["story"] is not null;

    public bool IsCordoned => (bool?)node["spec"]?["unschedulable"] == true;

    public string Readiness =>
        (string)node["status"]!["conditions"]!.AsArray().First(condition => (string?)condition!["type"] == "Ready")!["status"]!;

    public IReadOnlyList<JsonNode> Taints => [.. node["spec"]?["taints"]?.AsArray().OfType<JsonNode>() ?? []];

    public string State => string.Join(' ', Taints.Select(taint => $"{taint["key"]}:{taint["effect"]}").Order(StringComparer.Ordinal)
        .Prepend($"Ready={Readiness}{(IsSilent ? " silent" : "")}{(IsSelected ? "" : " unlabelled")}"));
}
