using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>The objects of a cluster that place or count pods, after their <see cref="Redaction"/>.</summary>
internal sealed class ClusterCopy(string source)
{
    /// <summary>A saved copy begins with this text. Two more members have <see cref="Unread"/> and <see cref="Remarks"/>.</summary>
    public const string Mark = """{"writtenBy": "mk rehearse", """, UnreadMember = "unread", RemarksMember = "remarks";

    /// <summary>Marks a saved copy whose <see cref="Unread"/> covers webhooks. Earlier releases did not list them.</summary>
    public const string WebhooksMember = "coversWebhooks";

    public static readonly string[] WebhookKinds = ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"];

    private const string Webhooks = "the verdicts assume no such webhooks";
    private const string Workloads = "their pods are not judged", Volumes = "pods with volumes are not judged";
    private const string Devices = "pods with device claims are not judged", Admission = "it is not judged whether new pods are admitted";
    private const int MaxFieldsNamed = 5;

    /// <summary>The kinds in the order in which they are loaded, each with what follows if it cannot be read.</summary>
    public static readonly (ResourceType Type, string Without)[] Kinds =
    [
        Row("v1", "Node", ""),
        Row("v1", "Namespace", "pods whose affinities select namespaces by label are not judged"),
        Row("scheduling.k8s.io/v1", "PriorityClass", "priorities are taken from the pods"),
        Row("node.k8s.io/v1", "RuntimeClass", "pods that name one are not judged"),
        Row("v1", "ResourceQuota", Admission),
        Row("v1", "LimitRange", Admission),
        Row("v1", "Service", "new pods may be spread in another way"),
        Row("policy/v1", "PodDisruptionBudget", "drains are not judged"),
        Row("storage.k8s.io/v1", "StorageClass", Volumes),
        Row("storage.k8s.io/v1", "CSIDriver", Volumes),
        Row("storage.k8s.io/v1", "CSINode", Volumes),
        Row("v1", "PersistentVolume", Volumes),
        Row("v1", "PersistentVolumeClaim", Volumes),
        Row("resource.k8s.io/v1", "DeviceClass", Devices),
        Row("resource.k8s.io/v1", "ResourceSlice", Devices),
        Row("resource.k8s.io/v1", "DeviceTaintRule", "the verdicts assume that no rule taints a device"),
        Row("resource.k8s.io/v1", "ResourceClaimTemplate", Devices),
        Row("resource.k8s.io/v1", "ResourceClaim", Devices),
        Row("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", Webhooks),
        Row("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", Webhooks),
        Row("autoscaling/v2", "HorizontalPodAutoscaler", "the verdicts assume that no workload is scaled down"),
        Row("apps/v1", "Deployment", "their ReplicaSets are judged instead"),
        Row("apps/v1", "ReplicaSet", Workloads),
        Row("apps/v1", "StatefulSet", Workloads),
        Row("apps/v1", "DaemonSet", "their pods stay where they are"),
        Row("batch/v1", "Job", Workloads),
        Row("v1", "ReplicationController", Workloads),
        Row("v1", "Pod", ""),
    ];

    private readonly Dictionary<ResourceType, Dictionary<string, string>> _objects = Kinds.ToDictionary(kind => kind.Type,
        _ => new Dictionary<string, string>(StringComparer.Ordinal));
    private readonly Dictionary<string, Node> _nodes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _placements = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _unknownFields = new(StringComparer.Ordinal);

    /// <summary>The context or the files.</summary>
    public string Source => source;

    /// <summary>The kinds that the cluster may have, and the copy lacks.</summary>
    public SortedSet<string> Unread { get; } = new(StringComparer.Ordinal);

    public List<string> Remarks { get; } = [];

    public IReadOnlyCollection<Node> Nodes => _nodes.Values;

    /// <summary>By the key of each pod, its node. That is empty if it has none.</summary>
    public IReadOnlyDictionary<string, string> Placements => _placements;

    /// <summary>The release to emulate: the previous one if no node is newer than that, and no object needs the current one.</summary>
    public string Release => NewestKubelet is { } newest && newest <= KubernetesVersion.Previous && !Has("DeviceTaintRule")
        ? $"{KubernetesVersion.Previous}"
        : KubernetesVersion.Release;

    private Version? NewestKubelet => Nodes.Max(node =>
        node.Status?.NodeInfo?.KubeletVersion?.TrimStart('v').Split('.') is [var major, var minor, ..]
        && Version.TryParse($"{major}.{minor}", out var release) ? release : null);

    public bool HasCsiVolumes { get; private set; }

    /// <summary>One line of JSON for each object. Without their ReplicaSets, Deployments would create all their pods again.</summary>
    public IEnumerable<string> Objects =>
        Kinds.Where(kind => kind.Type.Kind != "Deployment" || Has("ReplicaSet")).SelectMany(kind => _objects[kind.Type].Values);

    /// <summary>The row of an object of any version; null if its kind is not copied.</summary>
    public static ResourceType? TypeOf(JsonObject item) => TypeOf($"{item["apiVersion"]}", $"{item["kind"]}");

    public static ResourceType? TypeOf(string apiVersion, string kind)
    {
        var group = apiVersion.Split('/') is [var named, _] ? named : "";
        return Kinds.Select(row => row.Type).FirstOrDefault(type => type.Kind == kind && type.Group == group);
    }

    public static bool IsCopied(string kind) => Array.Exists(Kinds, row => row.Type.Kind == kind);

    /// <summary>The name of an object, after its namespace if its kind has one; null if either is missing or invalid.</summary>
    public static string? KeyOf(ResourceType type, JsonObject item)
    {
        var metadata = item["metadata"] as JsonObject;
        string[] parts = type.Namespaced ? [$"{metadata?["namespace"]}", $"{metadata?["name"]}"] : [$"{metadata?["name"]}"];
        var isValid = parts.All(part => part.Length > 0 && !part.Any(c => c == '/' || char.IsControl(c)));
        return isValid ? string.Join('/', parts) : null;
    }

    public bool Has(string kind) => _objects.Any(objects => objects.Key.Kind == kind && objects.Value.Count > 0);

    /// <exception cref="CommandException">The object is malformed.</exception>
    public void Add(ResourceType type, JsonObject item)
    {
        if (KeyOf(type, item) is not { } key)
            throw new CommandException($"{source} has a {type.Kind} without a valid name or namespace, so it is not the dump of a cluster");
        if (type.Kind == "Node" && key.Contains(RehearsalRequest.Mask, StringComparison.Ordinal))
            throw new CommandException($"{source} masks the names of nodes, so they cannot be told apart; collect it with --redact=false");
        (item["apiVersion"], item["kind"]) = (type.ApiVersion, type.Kind);
        Redaction.Apply(item);
        var decoded = Decode(type, item, key);
        _unknownFields.UnionWith(decoded.Problems.Select(problem => problem.Replace("unknown field", type.Kind, StringComparison.Ordinal)));
        _objects[type][key] = decoded.Object.ToJsonString();
        HasCsiVolumes |= type.Kind == "PersistentVolume" && ApiJson.FromDocument<PersistentVolume>(decoded.Object).Spec?.Csi is not null;
        if (type.Kind == "Node") _nodes[key] = ApiJson.FromDocument<Node>(decoded.Object);
        if (type.Kind == "Pod") _placements[key] = ApiJson.FromDocument<Pod>(decoded.Object).Spec?.NodeName ?? "";
    }

    /// <summary>What a reader must know about the copy.</summary>
    public IEnumerable<string> Notes()
    {
        var lacksAllWebhooks = Unread.IsSupersetOf(WebhookKinds);
        foreach (var kinds in Kinds.Where(kind => Unread.Contains(kind.Type.Kind)).GroupBy(kind => kind.Without, StringComparer.Ordinal))
        {
            yield return kinds.Key == Webhooks && lacksAllWebhooks
                ? "The copy has no webhook configurations, so the verdicts assume no webhooks."
                : $"The copy lacks {string.Join(", ", kinds.Select(kind => kind.Type.GroupResource))}, so {kinds.Key}.";
        }

        if (NewestKubelet > KubernetesVersion.Number)
            yield return $"The cluster runs Kubernetes {NewestKubelet}, and the verdicts follow the rules of {KubernetesVersion.Release}.";
        foreach (var remark in Remarks) yield return remark;
        if (_placements.Values.Count(node => node.Length > 0 && !_nodes.ContainsKey(node)) is > 0 and var astray)
            yield return $"Left out, because the copy lacks their nodes: {Report.Count(astray, "pod")}.";
        if (_unknownFields.Count == 0) yield break;
        yield return $"Fields that Kubernetes {KubernetesVersion.Release} lacks are ignored: "
            + $"{string.Join(", ", _unknownFields.Take(MaxFieldsNamed))}"
            + (_unknownFields.Count > MaxFieldsNamed ? ", and more." : ".");
    }

    /// <summary>The copy as a List, which <c>-f</c> reads.</summary>
    public string Text() => $$"""
        {{Mark}}"{{UnreadMember}}": {{Json(Unread)}}, "{{RemarksMember}}": {{Json(Remarks)}}, "{{WebhooksMember}}": true,
        "apiVersion": "v1", "kind": "List", "items": [
        {{string.Join(",\n", Objects)}}
        ]}

        """;

    private static string Json(IEnumerable<string> texts) => new JsonArray([.. texts.Select(text => (JsonNode)text)]).ToJsonString();

    private static (ResourceType, string) Row(string apiVersion, string kind, string without) =>
        (BuiltInResources.ForKind(apiVersion, kind)!, without);

    private Decoded Decode(ResourceType type, JsonObject item, string name)
    {
        try
        {
            return StrictDecoder.Decode(item, type.Schema!);
        }
        catch (DecodeException e)
        {
            throw new CommandException($"{source}: {type.Kind} {name}: {e.Message}");
        }
    }
}
