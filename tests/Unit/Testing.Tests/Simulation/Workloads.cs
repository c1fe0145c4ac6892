using System.Text.Json.Nodes;

namespace MiniKube.Testing.Tests.Simulation;

/// <summary>Small manifests, and what the tests read of their pods.</summary>
internal static class Workloads
{
    public static string Pod(string name, string container = "", string spec = "") => $$"""
        apiVersion: v1
        kind: Pod
        metadata: {name: {{name}} }
        spec: {containers: [{name: app, image: nginx, {{container}} }], {{spec}} }
        """;

    public static string Deployment(string name, int replicas = 1) => Of("apps/v1", "Deployment", name,
        $"replicas: {replicas}, selector: {{matchLabels: {{app: {name}}}}}", "");

    public static string Job(string name) => Of("batch/v1", "Job", name, "backoffLimit: 0", "restartPolicy: Never");

    public static string StatefulSet(string name) => Of("apps/v1", "StatefulSet", name, $$"""
        replicas: 2, selector: {matchLabels: {app: {{name}} } }, volumeClaimTemplates:
          [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } } }]
        """, "");

    public static JsonNode? App(this JsonNode pod) => pod["status"]?["containerStatuses"]?[0];

    public static string WaitingReason(this JsonNode pod) => $"{pod.App()?["state"]?["waiting"]?["reason"]}";

    public static string Status(this JsonNode item, string member) => $"{item["status"]?[member]}";

    public static string NodeName(this JsonNode pod) => $"{pod["spec"]?["nodeName"]}";

    private static string Of(string apiVersion, string kind, string name, string spec, string podSpec) => $$"""
        apiVersion: {{apiVersion}}
        kind: {{kind}}
        metadata: {name: {{name}} }
        spec: { {{spec}},
          template: {metadata: {labels: {app: {{name}} } }, spec: {containers: [{name: app, image: nginx}], {{podSpec}} } } }
        """;
}
