using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.ControlPlane.Scheduler.Extenders;

/// <summary>The messages of k8s.io/kube-scheduler/extender/v1. As in Go, names are written with a capital letter and read in any case,
/// and any member of a response may be missing.</summary>
[JsonSourceGenerationOptions(PropertyNameCaseInsensitive = true)]
[JsonSerializable(typeof(ExtenderArgs))]
[JsonSerializable(typeof(ExtenderFilterResult))]
[JsonSerializable(typeof(HostPriority[]))]
[JsonSerializable(typeof(ExtenderPreemptionArgs))]
[JsonSerializable(typeof(ExtenderPreemptionResult))]
[JsonSerializable(typeof(ExtenderBindingArgs))]
[JsonSerializable(typeof(ExtenderBindingResult))]
internal sealed partial class ExtenderJson : JsonSerializerContext;

internal sealed record ExtenderArgs(JsonElement Pod, OfferedNodes? Nodes, string[]? NodeNames);

internal sealed record OfferedNodes(
    [property: JsonPropertyName("metadata")] Dictionary<string, string> Metadata,
    [property: JsonPropertyName("items")] JsonElement[] Items);

internal sealed record ExtenderFilterResult(KeptNodes? Nodes, string[]? NodeNames, Dictionary<string, string>? FailedNodes,
    Dictionary<string, string>? FailedAndUnresolvableNodes, string? Error);

internal sealed record KeptNodes(KeptNode?[]? Items);

internal sealed record KeptNode(KeptNodeMetadata? Metadata);

internal sealed record KeptNodeMetadata(string? Name);

internal sealed record HostPriority(string? Host, long Score);

internal sealed record ExtenderPreemptionArgs(JsonElement Pod, Dictionary<string, WholeVictims>? NodeNameToVictims,
    Dictionary<string, MetaVictims>? NodeNameToMetaVictims);

internal sealed record ExtenderPreemptionResult(Dictionary<string, MetaVictims>? NodeNameToMetaVictims);

internal sealed record WholeVictims(JsonElement[] Pods, int NumPDBViolations);

internal sealed record MetaVictims(MetaPod?[]? Pods, int NumPDBViolations);

internal sealed record MetaPod(string? UID);

internal sealed record ExtenderBindingArgs(string PodName, string PodNamespace, string PodUID, string Node);

internal sealed record ExtenderBindingResult(string? Error);
