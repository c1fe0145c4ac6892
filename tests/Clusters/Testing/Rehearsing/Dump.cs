using MiniKube.Machinery.Api.Schema.Yaml;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Host.Rehearsing;
using MiniKube.Testing.Host.Serving;

namespace MiniKube.Testing.Tests.Rehearsing;

/// <summary>A small cluster with the nodes n1, n2 and n3, of four CPUs each. All its objects are in the namespace <c>shop</c>.</summary>
internal sealed class Dump
{
    public const string Unreachable = "{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute";

    private const string Usual = $"tolerations: [{Unreachable}, tolerationSeconds: 300}}],";

    private readonly List<string> _objects = [], _pods = [];

    /// <param name="firstLabels">More labels of n1, in YAML.</param>
    public Dump(string firstLabels = "")
    {
        foreach (var n in Enumerable.Range(1, 3))
        {
            Add($$"""
                {apiVersion: v1, kind: Node,
                 metadata: {name: n{{n}}, labels: {kubernetes.io/hostname: n{{n}}, {{(n == 1 ? firstLabels : "")}} } },
                 status: {allocatable: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}] } }
                """);
        }
    }

    public IReadOnlyList<string> Unread { get; init; } = [];

    public List<string> Changes { get; } = [];

    public List<string> Notes { get; } = [];

    /// <summary>The spec of a pod without its braces.</summary>
    public static string Spec(string cpu = "100m", string more = Usual) =>
        $$"""{{more}} containers: [{name: main, image: app, resources: {requests: {cpu: "{{cpu}}"} } }]""";

    public static string Json(string yaml) => YamlDocuments.Parse(yaml).Single().ToJsonString();

    public Dump Add(string yaml)
    {
        _objects.Add(Json(yaml));
        return this;
    }

    /// <summary>A ReplicaSet, StatefulSet or Job with a pod on each of the nodes.</summary>
    /// <param name="running">The spec of the pods, if it differs from the template.</param>
    public Dump Set(string kind, string name, string nodes, string? spec = null, string more = "", string? running = null,
        bool isReady = true)
    {
        var (placed, version) = (nodes.Split(' '), kind == "Job" ? "batch/v1" : "apps/v1");
        var (count, restart) = kind == "Job" ? ("manualSelector: true, parallelism", "restartPolicy: Never,") : ("replicas", "");
        Add($$"""
            {apiVersion: {{version}}, kind: {{kind}}, metadata: {name: {{name}}, namespace: shop, uid: {{name}}, generation: 1},
             spec: { {{more}} {{count}}: {{placed.Length}}, selector: {matchLabels: {app: {{name}} } },
              template: {metadata: {labels: {app: {{name}} } }, spec: { {{restart}} {{spec ?? Spec()}} } } } }
            """);
        foreach (var (index, node) in placed.Index()) Pod(kind, name, index, node, $"{restart} {running ?? spec ?? Spec()}", isReady);
        return this;
    }

    public Dump Pod(string ownerKind, string owner, int index, string node, string spec, bool isReady = true)
    {
        var (version, finalizers) = ownerKind == "Job" ? ("batch/v1", "batch.kubernetes.io/job-tracking") : ("apps/v1", "");
        _pods.Add(Json($$"""
            {apiVersion: v1, kind: Pod, metadata: {name: {{owner}}-{{index}}, namespace: shop, labels: {app: {{owner}} },
              finalizers: [{{finalizers}}],
              ownerReferences: [{apiVersion: {{version}}, kind: {{ownerKind}}, name: {{owner}}, uid: {{owner}}, controller: true}]},
             spec: {nodeName: {{node}}, {{spec}} }, status: {phase: Running, conditions: [{type: Ready, status: "{{isReady}}"}]} }
            """));
        return this;
    }

    /// <summary>The verdicts by the names of the workloads, such as <c>web</c>.</summary>
    public async Task<Dictionary<string, WorkloadVerdict>> RehearseAsync(string nodes, bool isDrain = false)
    {
        using var folder = HostFolder.Create(Path.GetTempPath());
        await using var cluster = await CopyCluster.StartAsync([.. _objects, .. _pods], $"{folder.Path}/copy", new ClusterLog(), default);
        List<RehearsalMessage> messages = [];
        var request = new RehearsalRequest([new("fault", nodes.Split(' '), isDrain)], Unread, 0, 0, KeepIn: null);
        await new Rehearsal(cluster, request, messages.Add).RunAsync(Changes.ConvertAll(Json), CancellationToken.None);
        Notes.AddRange(messages[0].Notes!);
        return messages[^1].Outcome!.Verdicts.ToDictionary(verdict => verdict.Workload.Split('/')[^1], StringComparer.Ordinal);
    }
}
