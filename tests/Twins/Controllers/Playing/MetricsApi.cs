using System.Text.Json;

namespace MiniKube.Twins.Tests.Controllers.Playing;

/// <summary>
/// The metrics for autoscalers. The annotation <c>load</c> of a story's namespace is the value of its external metric, and the
/// millicores that each running pod uses. With <c>none</c>, there are no metrics.
/// </summary>
internal static class MetricsApi
{
    public const string PodGroup = "metrics.k8s.io", ExternalGroup = "external.metrics.k8s.io";

    /// <returns>Null for the paths of other APIs.</returns>
    public static string? Answer(IStoryCluster cluster, string path) => path.Split('/') switch
    {
        ["", "apis", (PodGroup or ExternalGroup) and var group, "v1beta1"] =>
            $$"""{"kind":"APIResourceList","apiVersion":"v1","groupVersion":"{{group}}/v1beta1","resources":[]}""",
        ["", "apis", PodGroup, "v1beta1", "namespaces", var ns, "pods"] => List("PodMetricsList", PodGroup, Pods(cluster, ns)),
        ["", "apis", ExternalGroup, "v1beta1", "namespaces", var ns, var metricName] => List("ExternalMetricValueList", ExternalGroup,
            Load(cluster, ns) is { } value ? [new { metricName, timestamp = StoryClusters.Stamp(cluster.Now), value }] : []),
        _ => null,
    };

    private static string? Load(IStoryCluster cluster, string ns) =>
        (string?)cluster.Objects("namespaces", ns)[0]["metadata"]!["annotations"]?["load"] is not "none" and var load ? load : null;

    private static object[] Pods(IStoryCluster cluster, string ns)
    {
        if (Load(cluster, ns) is not { } load) return [];
        // A sample is ignored if its window began before the pod became ready. This one never does.
        var timestamp = StoryClusters.Stamp(cluster.Now.AddSeconds(2));
        var containers = new[] { new { name = "c", usage = new { cpu = $"{load}m" } } };
        return
        [
            .. cluster.Objects("pods", ns).Where(pod => (string?)pod["status"]?["phase"] == "Running")
                .Select(pod => new { metadata = new { name = (string?)pod["metadata"]!["name"] }, timestamp, window = "1s", containers }),
        ];
    }

    private static string List(string kind, string group, object[] items) =>
        JsonSerializer.Serialize(new { kind, apiVersion = $"{group}/v1beta1", metadata = new { }, items });
}
