using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>What the real cluster's admission did to a workload's pods: the difference between a template and a pod that was made from it.
/// A new pod gets the same changes, except where <c>--apply</c> has changed the template. Pure.</summary>
internal sealed class AdmittedSpec(PodSpec template, PodSpec running)
{
    private static readonly string[] Merged =
        ["containers", "initContainers", "tolerations", "nodeSelector", "securityContext", "priorityClassName", "runtimeClassName"];

    /// <summary>By workload, from its newest pod.</summary>
    public static Dictionary<string, AdmittedSpec> Of(CopySnapshot loaded)
    {
        var specs = new Dictionary<string, AdmittedSpec>(StringComparer.Ordinal);
        foreach (var pods in loaded.Workloads)
        {
            var current = pods.Where(pod => !pod.Annotations.ContainsKey(ObjectAdapter.Outdated));
            var newest = current.MaxBy(pod => pod.Metadata!.CreationTimestamp?.Value);
            if (newest is not null && TemplateOf(loaded.OwnerOf(newest))?.Spec is { } template)
                specs[pods.Key] = new AdmittedSpec(template, newest.Spec!);
        }

        return specs;
    }

    public PodSpec ApplyTo(PodSpec made)
    {
        var result = ApiJson.ToDocument(made);
        var before = ApiJson.ToDocument(template);
        var after = ApiJson.ToDocument(running);
        foreach (var name in Merged) result[name] = Merge(result[name], before[name], after[name])?.DeepClone();

        // The API server adds matchLabelKeys to a pod's own terms. So terms are only taken if the template has none.
        var ownAffinity = made.Affinity ?? new();
        var affinity = ownAffinity with
        {
            NodeAffinity = Same(ownAffinity.NodeAffinity, template.Affinity?.NodeAffinity)
                ? running.Affinity?.NodeAffinity
                : ownAffinity.NodeAffinity,
            PodAffinity = Added(made, spec => spec.Affinity?.PodAffinity),
            PodAntiAffinity = Added(made, spec => spec.Affinity?.PodAntiAffinity),
        };
        return ApiJson.FromDocument<PodSpec>(result) with
        {
            Affinity = affinity is { NodeAffinity: null, PodAffinity: null, PodAntiAffinity: null } ? null : affinity,
            TopologySpreadConstraints = Added(made, spec => spec.TopologySpreadConstraints),
        };
    }

    public static PodTemplateSpec? TemplateOf(IKubeObject? owner) => owner switch
    {
        ReplicaSet set => set.Spec?.Template,
        StatefulSet set => set.Spec?.Template,
        ReplicationController set => set.Spec?.Template,
        Job job => job.Spec?.Template,
        _ => null,
    };

    private static bool Same(NodeAffinity? one, NodeAffinity? other) =>
        JsonNode.DeepEquals(ApiJson.ToDocument(one ?? new()), ApiJson.ToDocument(other ?? new()));

    /// <summary>A three-way merge, in which the new pod wins a conflict. The result may belong to one of the arguments.</summary>
    private static JsonNode? Merge(JsonNode? made, JsonNode? before, JsonNode? after)
    {
        if (JsonNode.DeepEquals(made, before)) return after;
        if (made is JsonObject members && after is JsonObject admitted)
        {
            var names = members.Concat(admitted).Select(member => member.Key).Distinct(StringComparer.Ordinal);
            var merged = names.Select(name => KeyValuePair.Create(name, Merge(members[name], before?[name], admitted[name])?.DeepClone()));
            return new JsonObject(merged.Where(member => member.Value is not null));
        }

        if (made is not JsonArray items || after is not JsonArray admittedItems) return made;
        var original = before as JsonArray ?? [];
        var kept = items.Select(item => Merge(item, Find(original, item), Find(admittedItems, item)) ?? item);
        var added = admittedItems.Where(item => Find(original, item) is null && Find(items, item) is null);
        return new JsonArray([.. kept.Concat(added).Select(item => item?.DeepClone())]);
    }

    /// <summary>Containers are matched by name, and other items by their content.</summary>
    private static JsonNode? Find(JsonArray items, JsonNode? wanted) => (wanted as JsonObject)?["name"] is { } name
        ? items.FirstOrDefault(item => JsonNode.DeepEquals((item as JsonObject)?["name"], name))
        : items.FirstOrDefault(item => JsonNode.DeepEquals(item, wanted));

    private T? Added<T>(PodSpec made, Func<PodSpec, T?> part)
        where T : class => part(made) ?? (part(template) is null ? part(running) : null);
}
