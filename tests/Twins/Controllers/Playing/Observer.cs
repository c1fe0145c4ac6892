using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Twins.Tests.Controllers.Playing;

/// <summary>
/// Describes the objects of a story as facts of the form <c>resource name: field = value</c>, which are equal in two runs if the
/// controllers have decided the same.
/// </summary>
internal sealed class Observer(IStoryCluster cluster, string ns, Names names)
{
    /// <summary>The members that are compared besides metadata and status, for each resource.</summary>
    private static readonly Dictionary<string, string[]> Compared = new()
    {
        ["pods"] = ["spec.hostname", "spec.subdomain", "spec.tolerations", "spec.volumes", "spec.affinity"],
        ["deployments"] = ["spec.replicas"],
        ["replicasets"] = ["spec.replicas", "spec.minReadySeconds", "spec.selector"],
        ["replicationcontrollers"] = [],
        ["statefulsets"] = ["spec.replicas"],
        ["daemonsets"] = [],
        ["controllerrevisions"] = ["revision"],
        ["jobs"] = [],
        ["cronjobs"] = [],
        ["poddisruptionbudgets"] = [],
        ["horizontalpodautoscalers"] = [],
        ["endpoints"] = ["subsets"],
        ["endpointslices"] = ["addressType", "ports", "endpoints"],
        ["persistentvolumeclaims"] = ["spec.volumeName"],
        ["persistentvolumes"] = ["spec.claimRef"],
        ["nodes"] = [],
    };

    /// <summary>Members whose values depend on how often a controller happened to run.</summary>
    private static readonly HashSet<string> Ignored =
        ["resourceVersion", "uid", "lastPhaseTransitionTime", "endpoints.kubernetes.io/last-change-trigger-time"];

    private static readonly SearchValues<string> DecisiveFields =
        SearchValues.Create([": spec.replicas = ", ": spec.volumeName = ", ": condition FailureTarget = "], StringComparison.Ordinal);

    private readonly Dictionary<JsonObject, (int Version, string[] Facts)> _described = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<JsonObject> _seenEvents = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<string> _events = [];

    public static IEnumerable<string> Resources => Compared.Keys;

    /// <summary>Whether later steps depend on the fact, so that two runs that differ in it cannot be compared further.</summary>
    public static bool IsState(string fact) =>
        fact.StartsWith("state ", StringComparison.Ordinal) || fact.AsSpan().ContainsAny(DecisiveFields);

    public StoryView View()
    {
        names.LearnHashes(cluster);
        return new StoryView(cluster, ns, names);
    }

    /// <summary>The facts now. They include every distinct event so far, however often it has occurred.</summary>
    public HashSet<string> Observe()
    {
        var view = View();
        List<string> facts =
        [
            .. view.Pods.Select(pod => $"state of pod: {pod.State} {names.Normalize(pod.Node)}".TrimEnd()),
            .. view.Nodes.Select(node => $"state of node: {names.Normalize(node.Name)} {node.State}"),
        ];
        foreach (var plural in Resources)
        {
            foreach (var o in cluster.Objects(plural, ns))
            {
                if (!_described.TryGetValue(o, out var known) || known.Version != names.Version)
                    _described[o] = known = (names.Version, Describe(plural, o));
                facts.AddRange(known.Facts);
            }
        }

        foreach (var recorded in cluster.Objects("events", ns).Where(_seenEvents.Add)) _events.Add(DescribeEvent(recorded));
        return [.. facts.CountBy(fact => fact).Select(same => same.Value == 1 ? same.Key : $"{same.Key} (x{same.Value})"), .. _events];
    }

    private string DescribeEvent(JsonObject recorded)
    {
        var about = recorded["involvedObject"]!;
        var message = ((string?)recorded["message"] ?? "").Replace("(combined from similar events): ", "");
        var source = recorded["source"]?["component"] ?? recorded["reportingComponent"];
        return names.NormalizeWithoutNodes(
            $"events {about["name"]}: {about["kind"]} {recorded["reason"]} = {recorded["type"]} from {source}: {message}");
    }

    private string[] Describe(string plural, JsonObject o)
    {
        var metadata = o["metadata"]!;
        var subject = $"{plural} {names.Normalize((string)metadata["name"]!)}";
        var facts = new List<string>();
        foreach (var member in (string[])["generateName", "labels", "annotations", "finalizers", "ownerReferences"])
            Add(member, metadata[member]);
        if (plural != "pods" && metadata["deletionTimestamp"] is not null) facts.Add($"{subject}: deleted = true");
        foreach (var path in Compared[plural]) Add(path, path.Split('.').Aggregate<string, JsonNode?>(o, (node, member) => node?[member]));
        if (plural == "pods") Add("env", o["spec"]!["containers"]![0]!["env"]);
        foreach (var (member, value) in o["status"]?.AsObject() ?? [])
        {
            if (member == "conditions") AddConditions(value!.AsArray());
            else if (plural is "pods" or "nodes") continue; // the story writes the rest
            else if (member == "observedGeneration") Add("generations behind", ((long?)metadata["generation"] ?? 0) - (long)value!);
            else if (!Ignored.Contains(member)) Add($"status.{member}", value);
        }

        return [.. facts];

        void Add(string field, JsonNode? value)
        {
            if (Text(value) is not ("" or "{}" or "[]") and var text) facts.Add($"{subject}: {field} = {text}");
        }

        void AddConditions(JsonArray conditions)
        {
            foreach (var c in conditions)
                Add($"condition {c!["type"]}", $"{c["status"]} {c["reason"]} {c["message"]}".TrimEnd());
        }
    }

    /// <summary>Members and items are sorted.</summary>
    private string Text(JsonNode? node) => node switch
    {
        null => "",
        JsonObject members => "{" + Sorted(members.Where(member => !Ignored.Contains(member.Key))
            .Select(member => $"{names.Normalize(member.Key)}: {Text(member.Value)}")) + "}",
        JsonArray items => "[" + Sorted(items.Select(Text)) + "]",
        _ => node.GetValueKind() == JsonValueKind.String ? names.Normalize((string)node!) : node.ToJsonString(),
    };

    private static string Sorted(IEnumerable<string> texts) => string.Join(", ", texts.Order(StringComparer.Ordinal));
}
