using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>Objects as a real API server sends them, with everything that controllers, kubelets and field management add. Every pod has
/// its own times, address, container IDs and token volume. An application has a Deployment, a ReplicaSet, a Service and 20 pods.</summary>
internal static partial class LargeClusterObjects
{
    public const int PodsPerApp = 20;
    private const int ImagesPerNode = 50;
    private static readonly string[] Running = Pieces(Template("pod.json"));
    private static readonly string[] Waiting = Pieces(WithoutNode(Template("pod.json")));
    private static readonly string[] Nodes = Pieces(WithImages(Template("node.json")));
    private static readonly string[] PodHeads = Pieces(new JsonObject { ["metadata"] = Template("pod.json")["metadata"]!.DeepClone() });
    private static readonly string[] Leases = Pieces(Template("lease.json"));
    private static readonly string[] Services = Pieces(Template("service.json"));
    private static readonly string[] ReplicaSets = Pieces(WithPodTemplate(Template("replicaset.json")));
    private static readonly string[] Deployments = Pieces(WithPodTemplate(Template("deployment.json")));
    private static readonly DateTime Start = new(2026, 1, 1, 10, 0, 0, DateTimeKind.Utc);

    public static string NodeName(int index) => string.Create(CultureInfo.InvariantCulture, $"worker-{index:D5}.example.internal");

    public static string NameOf(int index) => $"{AppOf(index)}-7d9c8b6f5d-{index:x5}";

    /// <param name="node">Null for a pod that is not bound yet. A bound pod runs.</param>
    public static string Pod(int index, string? node, int version) => OfPod(node is null ? Waiting : Running, index, node, version);

    public static string PodMetadata(int index, int version) => OfPod(PodHeads, index, null, version);

    public static string Service(int app) => OfPod(Services, app * PodsPerApp, null, 1);

    public static string ReplicaSet(int app) => OfPod(ReplicaSets, app * PodsPerApp, null, 1);

    public static string Deployment(int app) => OfPod(Deployments, app * PodsPerApp, null, 1);

    public static string Node(int index) => OfNode(Nodes, index, 1);

    public static string Lease(int node, int version) => OfNode(Leases, node, version);

    private static string OfPod(string[] pieces, int index, string? node, int version)
    {
        var (app, uid, time) = (AppOf(index), Uid(index), Start.AddSeconds(index).ToString("s", CultureInfo.InvariantCulture) + "Z");
        return Fill(pieces, variable => variable switch
        {
            "$NAME" => NameOf(index),
            "$APP" => app,
            "$NAMESPACE" => $"team-{index / PodsPerApp % 50}",
            "$UID" => uid,
            "$VERSION" => version.ToString(CultureInfo.InvariantCulture),
            "$TIME" => time,
            "$TOKEN" => uid[..5],
            "$IP" => $"10.{1 + (index >> 16)}.{(index >> 8) & 255}.{index & 255}",
            "$HOST" => AddressOf(node!),
            _ => node!,
        });
    }

    private static string OfNode(string[] pieces, int index, int version) => Fill(pieces, variable => variable switch
    {
        "$UID" => Uid(index),
        "$ZONE" => $"{index % 3}",
        "$HOST" => AddressOf(NodeName(index)),
        "$VERSION" => version.ToString(CultureInfo.InvariantCulture),
        "$TIME" => DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture),
        _ => NodeName(index),
    });

    private static string AddressOf(string node) => $"10.200.1{node[8..10]}.1{node[10..12]}";

    private static string AppOf(int index) => $"shop-{index / PodsPerApp:D5}";

    private static string Uid(int index) => new Guid(MD5.HashData(BitConverter.GetBytes(index))).ToString();

    private static JsonObject Template(string name) =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Scheduling", "testdata", name)))!.AsObject();

    private static JsonObject WithoutNode(JsonObject pod)
    {
        pod["spec"]!.AsObject().Remove("nodeName");
        pod["status"] = new JsonObject { ["phase"] = "Pending", ["qosClass"] = "Burstable" };
        return pod;
    }

    // The template has the pod's spec, without what admission and the scheduler add.
    private static JsonObject WithPodTemplate(JsonObject owner)
    {
        var spec = WithoutNode(Template("pod.json"))["spec"]!.DeepClone().AsObject();
        spec.Remove("tolerations");
        var lists = spec["containers"]!.AsArray().Select(c => c!["volumeMounts"]).Append(spec["volumes"]);
        foreach (var list in lists) list!.AsArray().RemoveAll(v => (string?)v!["name"] == "kube-api-access-$TOKEN");
        owner["spec"]!["template"]!["spec"] = spec;
        return owner;
    }

    private static JsonObject WithImages(JsonObject node)
    {
        node["status"]!["images"] = new JsonArray([.. Enumerable.Range(0, ImagesPerNode).Select(i => new JsonObject
        {
            ["names"] = new JsonArray($"registry.example.com/shop/image-{i}@sha256:{new string('a', 64)}", $"registry.example.com/shop/image-{i}:1.24.3"),
            ["sizeBytes"] = 50_000_000 + i,
        })]);
        return node;
    }

    // Variables have odd positions.
    private static string[] Pieces(JsonObject template) => Variable().Split(template.ToJsonString());

    private static string Fill(string[] pieces, Func<string, string> valueOf) =>
        string.Concat(pieces.Select((piece, i) => i % 2 == 0 ? piece : valueOf(piece)));

    [GeneratedRegex(@"(\$[A-Z]+)")]
    private static partial Regex Variable();
}
