namespace MiniKube.Twins.Tests.Controllers.Stories;

/// <summary>The objects that several families of stories use. A story's workload is called <c>a</c>, and has the label app=a.</summary>
internal static class Manifests
{
    public static object Metadata { get; } = new { name = "a" };

    public static object Labels { get; } = new { app = "a" };

    public static object Selector { get; } = new { matchLabels = Labels };

    public static Dictionary<string, object?> Map(string key, object? value) => new() { [key] = value };

    public static object Template(PodOptions options) => new { metadata = new { labels = Labels }, spec = PodSpec(options) };

    public static object PodSpec(PodOptions options) => new
    {
        containers = new[]
        {
            new
            {
                name = "c",
                image = "v1",
                ports = new[] { new { name = "web", containerPort = 8080 } },
                resources = new { requests = new { cpu = "100m" } },
            },
        },
        hostPID = true, // so that a label of the namespace can refuse the pods
        restartPolicy = options.RestartPolicy,
        nodeName = options.NodeName,
        nodeSelector = options.NodeSelector,
        tolerations = options.Tolerations,
        volumes = options.Volumes,
    };

    public static Request Image(string workload, string image) =>
        Spec(workload, new { template = new { spec = new { containers = new[] { new { name = "c", image } } } } });

    public static Request Spec(string workload, object spec) => Request.Patch($"{workload}/a", new { spec });

    /// <summary>Makes admission refuse or allow new pods.</summary>
    public static Request Refusal(bool refuses) => Request.Patch($"namespaces/{Story.Namespace}",
        new { metadata = new { labels = Map("pod-security.kubernetes.io/enforce", refuses ? "baseline" : "privileged") } });

    /// <summary>A node and its Lease. Each story has its own zone, so that its nodes do not delay the evictions of another.</summary>
    public static Request[] Node(string name, string zone)
    {
        var labels = new Dictionary<string, string> { ["story"] = zone, ["topology.kubernetes.io/zone"] = zone };
        var ready = new { type = "Ready", status = "True", lastHeartbeatTime = Story.LongAgo, lastTransitionTime = Story.LongAgo };
        // The original ignores the renewals of a Lease that it has first seen without this time.
        var renewTime = "2020-01-01T00:00:00.000000Z";
        return
        [
            Request.Create("nodes", new { metadata = new { name, labels }, status = new { conditions = new[] { ready } } }),
            Request.Create("leases", new { metadata = new { name }, spec = new { holderIdentity = name, renewTime } }),
        ];
    }

    public static Request[] OwnNode(int number) => Node($"{Story.Namespace}-node{number}", Story.Namespace);
}

internal sealed record PodOptions
{
    public string? RestartPolicy { get; init; }

    public string? NodeName { get; init; }

    public object? NodeSelector { get; init; }

    public object[]? Tolerations { get; init; }

    public object[]? Volumes { get; init; }
}
