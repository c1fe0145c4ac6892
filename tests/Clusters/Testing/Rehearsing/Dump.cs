using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Testing.Host.Rehearsing;
using MiniKube.Testing.Host.Serving;

namespace MiniKube.Testing.Tests.Rehearsing;

/// <summary>A small cluster with the nodes n1, n2 and n3, of four CPUs each, in the zones z1, z2 and z3. All its objects are in the
/// namespace <c>shop</c>.</summary>
internal sealed class Dump
{
    public const string Unreachable = "{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute";

    public const string Zone = "topology.kubernetes.io/zone";

    /// <summary>The source of a volume on the disk of n1.</summary>
    public const string LocalDisk = """
        local: {path: /data}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [
         {key: kubernetes.io/hostname, operator: In, values: [n1]}]}]} }
        """;

    private const string Usual = $"tolerations: [{Unreachable}, tolerationSeconds: 300}}],";

    private readonly List<string> _objects = [], _pods = [];

    /// <param name="firstLabels">More labels of n1, in YAML.</param>
    /// <param name="labels">More labels of all nodes, in YAML, each followed by a comma.</param>
    /// <param name="address">That of each node.</param>
    public Dump(string firstLabels = "", string labels = "", string address = "192.0.2.1")
    {
        foreach (var n in Enumerable.Range(1, 3))
        {
            Add($$"""
                {apiVersion: v1, kind: Node,
                 metadata: {name: n{{n}},
                  labels: {kubernetes.io/hostname: n{{n}}, {{Zone}}: z{{n}}, {{labels}} {{(n == 1 ? firstLabels : "")}} } },
                 status: {allocatable: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}],
                  addresses: [{type: InternalIP, address: "{{address}}"}] } }
                """);
        }
    }

    public IReadOnlyList<string> Unread { get; init; } = [];

    public List<string> Changes { get; } = [];

    public List<StatedNeed> Needs { get; } = [];

    public bool? HasAutoscaler { get; set; }

    /// <summary>For the pods that are added next: how long they took to start. If null, they have no timestamps.</summary>
    public int? StartSeconds { get; set; }

    /// <summary>The annotations of the pods that are added next, in YAML.</summary>
    public string Annotations { get; set; } = "";

    /// <summary>More labels of the pods that are added next, in YAML.</summary>
    public string Labels { get; set; } = "";

    /// <summary>The status of the sets that are added next, in YAML.</summary>
    public string Status { get; set; } = "";

    /// <summary>Is called before the rehearsal begins.</summary>
    public Action<CopyCluster>? Prepare { get; set; }

    /// <summary>Is called when the copy is at rest, and after each fault.</summary>
    public Action<CopyAdmission>? Observe { get; set; }

    /// <summary>What the last rehearsal has said about the copy at rest.</summary>
    public RehearsalMessage Start { get; private set; } = new();

    /// <summary>Each finding of the last rehearsal, as in <see cref="Lines"/>.</summary>
    public List<string> Findings { get; private set; } = [];

    /// <summary>The spec of a pod without its braces.</summary>
    public static string Spec(string cpu = "100m", string more = Usual) =>
        $$"""{{more}} containers: [{name: main, image: app, resources: {requests: {cpu: "{{cpu}}"} } }]""";

    /// <summary>The spec of a pod that uses the claim of <see cref="Disk"/>.</summary>
    public static string WithDisk => "volumes: [{name: data, persistentVolumeClaim: {claimName: data} }], " + Spec();

    /// <summary>A budget for the pods of one workload.</summary>
    public static string Budget(string name, string rule) => $$"""
        {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: {{name}}, namespace: shop},
         spec: { {{rule}}, selector: {matchLabels: {app: {{name}} } } } }
        """;

    /// <summary>A budget that belongs to the same operator's object as the pods of <paramref name="owner"/>.</summary>
    public static string OperatorsBudget(string owner, string rule, string role = "") => $$"""
        {apiVersion: policy/v1, kind: PodDisruptionBudget,
         metadata: {name: {{owner}}{{role}}, namespace: shop,
          ownerReferences: [{apiVersion: example.com/v1, kind: Cluster, name: {{owner}}, uid: {{owner}} }]},
         spec: { {{rule}}, selector: {matchLabels: {app: {{owner}}, {{(role is "" ? "" : $"role: {role}")}} } } } }
        """;

    public static string Json(string yaml) => YamlDocuments.Parse(yaml).Single().ToJsonString();

    public Dump Add(string yaml)
    {
        _objects.Add(Json(yaml));
        return this;
    }

    /// <summary>The claim <c>data</c>, with the volume <c>disk</c>.</summary>
    public Dump Disk(string mode = "ReadWriteOnce", string source = """csi: {driver: disk.example.com, volumeHandle: "1"}""") => Add($$"""
        {apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, status: {phase: Bound}, spec: {accessModes: [{{mode}}],
         capacity: {storage: 1Gi}, {{source}}, claimRef: {namespace: shop, name: data, uid: claim} } }
        """).Add($$"""
        {apiVersion: v1, kind: PersistentVolumeClaim, status: {phase: Bound},
         metadata: {name: data, namespace: shop, uid: claim, annotations: {pv.kubernetes.io/bind-completed: "yes"} },
         spec: {accessModes: [{{mode}}], volumeName: disk, resources: {requests: {storage: 1Gi} } } }
        """);

    /// <summary>A webhook for all new pods, which the workload <c>policy</c> serves.</summary>
    public Dump Webhook(string more = "", string service = "policy") => Add($$"""
        {apiVersion: v1, kind: Service, metadata: {name: {{service}}, namespace: shop},
         spec: {selector: {app: policy}, ports: [{port: 443}]} }
        """).Add($$"""
        {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: policy},
         webhooks: [{name: pods.example.com, {{more}} sideEffects: None, admissionReviewVersions: [v1],
          clientConfig: {service: {namespace: shop, name: policy} },
          rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}]}
        """);

    /// <summary>A ReplicaSet, StatefulSet or Job with a pod on each of the nodes.</summary>
    /// <param name="running">The spec of the pods, if it differs from the template.</param>
    public Dump Set(string kind, string name, string nodes, string? spec = null, string more = "", string? running = null,
        bool isReady = true)
    {
        var (placed, version) = (nodes.Split(' '), kind == "Job" ? "batch/v1" : "apps/v1");
        var (count, restart) = kind == "Job" ? ("manualSelector: true, parallelism", "restartPolicy: Never,") : ("replicas", "");
        Add($$"""
            {apiVersion: {{version}}, kind: {{kind}}, metadata: {name: {{name}}, namespace: shop, uid: {{name}}, generation: 1},
             status: { {{Status}} },
             spec: { {{more}} {{count}}: {{placed.Length}}, selector: {matchLabels: {app: {{name}} } },
              template: {metadata: {labels: {app: {{name}} } }, spec: { {{restart}} {{spec ?? Spec()}} } } } }
            """);
        foreach (var (index, node) in placed.Index()) Pod(kind, name, index, node, $"{restart} {running ?? spec ?? Spec()}", isReady);
        return this;
    }

    public Dump Pod(string ownerKind, string owner, int index, string node, string spec, bool isReady = true)
    {
        var (version, finalizers) = ownerKind == "Job" ? ("batch/v1", "batch.kubernetes.io/job-tracking") : ("apps/v1", "");
        var start = new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        var times = StartSeconds is { } seconds ? $"lastTransitionTime: '{start.AddSeconds(seconds):s}Z'" : "";
        _pods.Add(Json($$"""
            {apiVersion: v1, kind: Pod, metadata: {name: {{owner}}-{{index}}, namespace: shop, labels: {app: {{owner}}, {{Labels}} },
              finalizers: [{{finalizers}}], annotations: { {{Annotations}} },
              ownerReferences: [{apiVersion: {{version}}, kind: {{ownerKind}}, name: {{owner}}, uid: {{owner}}, controller: true}]},
             spec: {nodeName: {{node}}, {{spec}} },
             status: {phase: Running, startTime: '{{start:s}}Z', conditions: [{type: Ready, status: "{{isReady}}", {{times}} }]} }
            """));
        return this;
    }

    /// <summary>The verdicts by the names of the workloads, such as <c>web</c>.</summary>
    public Task<Dictionary<string, WorkloadVerdict>> RehearseAsync(string nodes, bool isDrain = false) =>
        RehearseAsync([new("fault", nodes.Split(' '), isDrain)]);

    /// <summary>Loses n1 together with its zone.</summary>
    public Task<Dictionary<string, WorkloadVerdict>> LoseZoneAsync() =>
        RehearseAsync([new RehearsalFault("fault", ["n1"], IsDrain: false) { LostZones = ["z1"] }]);

    /// <summary>Drains all nodes in turn, and returns the worst verdict of each workload.</summary>
    public Task<Dictionary<string, WorkloadVerdict>> UpgradeAsync(bool surge = false) =>
        RehearseAsync([.. "123".Select(n => new RehearsalFault($"draining n{n}", [$"n{n}"], IsDrain: true) { ReplacesNodes = surge })]);

    /// <summary>One line for each workload, with its summary and its weakness.</summary>
    public static List<string> Lines(Dictionary<string, WorkloadVerdict> verdicts) =>
        [.. verdicts.Values.Select(Line).Order(StringComparer.Ordinal)];

    private static string Line(WorkloadVerdict verdict) => $"{verdict.Workload.Split('/')[^1]}: {verdict.Summary} ({verdict.Weakness})";

    private async Task<Dictionary<string, WorkloadVerdict>> RehearseAsync(List<RehearsalFault> faults)
    {
        using var folder = HostFolder.Create(Path.GetTempPath());
        await using var cluster = await CopyCluster.StartAsync([.. _objects, .. _pods], $"{folder.Path}/copy", new ClusterLog(), default);
        Prepare?.Invoke(cluster);
        List<RehearsalMessage> messages = [];
        var request = new RehearsalRequest(faults, Unread, 0, 0, KeepIn: null) { HasAutoscaler = HasAutoscaler, Needs = Needs };
        var rehearsal = new Rehearsal(cluster, request, message =>
        {
            messages.Add(message);
            Observe?.Invoke(cluster.Admission);
        });
        await rehearsal.RunAsync(Changes.ConvertAll(Json), CancellationToken.None);
        Start = messages[0];
        var verdicts = messages.TakeLast(faults.Count).SelectMany(message => message.Outcome!.Verdicts).ToList();
        Findings = [.. verdicts.Where(verdict => verdict.Harm > Harm.NotJudged).Select(Line).Distinct().Order(StringComparer.Ordinal)];
        return verdicts.OrderByDescending(verdict => verdict.Harm)
            .DistinctBy(verdict => verdict.Workload)
            .ToDictionary(verdict => verdict.Workload.Split('/')[^1], StringComparer.Ordinal);
    }
}
