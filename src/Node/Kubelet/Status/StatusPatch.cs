using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Node.Kubelet.Status;

/// <summary>The strategic merge patch that turns the status the API server has into the one the kubelet wants: only the
/// kubelet's own conditions, and explicit nulls for what is to go.</summary>
public static class StatusPatch
{
    private static readonly string[] MergedByKey = ["podIPs", "hostIPs"];

    /// <returns>Null when nothing differs.</returns>
    public static byte[]? Between(Pod known, PodStatus wanted)
    {
        var before = ApiJson.ToDocument(known.Status ?? new PodStatus());
        var after = ApiJson.ToDocument(WithFinalStates(known, wanted));
        var status = new JsonObject();
        foreach (var (name, value) in after)
        {
            if (name is "resourceClaimStatuses" or "extendedResourceClaimStatus") continue;
            if (name == "conditions" || JsonNode.DeepEquals(before[name], value)) continue;
            status[name] = before[name] is null ? value?.DeepClone() : Replacement(name, value);
        }
        foreach (var name in before.Select(p => p.Key).Where(k => Owned(k) && !after.ContainsKey(k)).ToArray()) status[name] = null;
        var conditions = ChangedConditions(known.Status?.Conditions ?? [], wanted.Conditions ?? []);
        if (conditions.Count > 0) status["conditions"] = conditions;
        if (conditions.Count > 0 && wanted.Conditions is { } order)
            status["$setElementOrder/conditions"] = new JsonArray([.. order.Select(c => new JsonObject { ["type"] = c.Type })]);
        if (status.Count == 0) return null;
        var patch = new JsonObject { ["metadata"] = new JsonObject { ["uid"] = known.Uid }, ["status"] = status };
        return System.Text.Encoding.UTF8.GetBytes(patch.ToJsonString());
    }

    /// <summary>A container can run again although its policy does not say so: in a new sandbox, or after the runtime has lost it. The
    /// API server would refuse the whole status, so the container keeps its last reported end until it has ended again.</summary>
    private static PodStatus WithFinalStates(Pod known, PodStatus wanted)
    {
        var kept = wanted with
        {
            ContainerStatuses = Keep(wanted.ContainerStatuses, FinalStates.OfMain(known)),
            InitContainerStatuses = Keep(wanted.InitContainerStatuses, FinalStates.OfInit(known)),
            EphemeralContainerStatuses = Keep(wanted.EphemeralContainerStatuses, FinalStates.OfEphemeral(known)),
        };
        return kept == wanted ? wanted : StatusSize.Limit(kept);
    }

    private static IReadOnlyList<ContainerStatus>? Keep(IReadOnlyList<ContainerStatus>? wanted,
        Dictionary<string, (int Index, ContainerStatus Status)> final) => wanted is null || final.Count == 0
        ? wanted
        : [.. wanted.Select(s => s.State?.Terminated is null && final.TryGetValue(s.Name, out var ended) ? ended.Status : s)];

    private static bool Owned(string name) =>
        name is "message" or "reason" or "podIP" or "podIPs" or "hostIP" or "hostIPs" or "initContainerStatuses";

    /// <summary>The value in a form that replaces the stored one, where the two would otherwise be merged.</summary>
    private static JsonNode? Replacement(string name, JsonNode? value)
    {
        var copy = value?.DeepClone();
        if (MergedByKey.Contains(name)) copy!.AsArray().Add((JsonNode)new JsonObject { ["$patch"] = "replace" });
        if (name == "resources") copy!["$patch"] = "replace";
        return copy;
    }

    private static JsonArray ChangedConditions(IReadOnlyList<PodCondition> before, IReadOnlyList<PodCondition> after)
    {
        var changed = new JsonArray();
        foreach (var condition in after.Where(PodConditions.IsOwn))
        {
            var node = ApiJson.ToDocument(condition);
            var old = before.FirstOrDefault(c => c.Type == condition.Type);
            if (old is not null && JsonNode.DeepEquals(ApiJson.ToDocument(old), node)) continue;
            // Also if the known condition has none, because the stored one can be newer.
            node.TryAdd("reason", null);
            node.TryAdd("message", null);
            changed.Add((JsonNode)node);
        }
        var own = before.Where(c => PodConditions.IsOwn(c) && c.Type != DisruptionTarget.Type).Select(c => c.Type);
        foreach (var type in own.Except(after.Select(c => c.Type)))
            changed.Add((JsonNode)new JsonObject { ["$patch"] = "delete", ["type"] = type });
        return changed;
    }
}
