using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Twins.Tests.Controllers.Stories;

namespace MiniKube.Twins.Tests.Controllers.Playing;

/// <summary>An API with controllers, either ours on a clock for tests or the original's in real time.</summary>
internal interface IStoryCluster
{
    DateTimeOffset Now { get; }

    HttpClient Api { get; }

    /// <summary>The objects of a story: those in its namespace, and the cluster-scoped ones that are named after it. Events belong to the
    /// story of their object.</summary>
    IReadOnlyList<JsonObject> Objects(string plural, string ns);

    Task WaitUntilAsync(DateTimeOffset time);

    /// <summary>Whether the controllers have kept up since that time, and have finished with the objects of this story.</summary>
    bool IsAtRest(string ns, DateTimeOffset since);
}

internal static class StoryClusters
{
    /// <summary>The controllers that take part, by their names in <c>--controllers</c>.</summary>
    public static IReadOnlyList<string> Controllers { get; } =
    [
        "deployment-controller", "replicaset-controller", "replicationcontroller-controller", "statefulset-controller",
        "daemonset-controller", "job-controller", "cronjob-controller", "ttl-after-finished-controller", "disruption-controller",
        "horizontal-pod-autoscaler-controller", "endpoints-controller", "endpointslice-controller", "node-lifecycle-controller",
        "taint-eviction-controller", "pod-garbage-collector-controller", "garbage-collector-controller",
        "persistentvolume-binder-controller", "persistentvolume-protection-controller", "persistentvolumeclaim-protection-controller",
        "ephemeral-volume-controller",
    ];

    /// <summary>Shorter than the defaults, so that a story sees their effects. Like all periods, they end within a tick.</summary>
    public const int NodeGraceSeconds = 20, AutoscalerPeriodSeconds = 1, StabilizationSeconds = 15;

    public const int NodeEvictionRate = 100;

    public static string Stamp(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);

    public static async Task<(HttpStatusCode Code, string Body)> SendAsync(this IStoryCluster cluster, Request request, string ns)
    {
        var body = request.Body.Replace(Story.Namespace, ns).Replace(Story.LongAgo, Stamp(cluster.Now.AddHours(-3)));
        var mediaType = request.Method == "PATCH" ? "application/strategic-merge-patch+json" : "application/json";
        using var message = new HttpRequestMessage(HttpMethod.Parse(request.Method), request.Path.Replace(Story.Namespace, ns));
        message.Content = new StringContent(body, Encoding.UTF8, mediaType);
        using var response = await cluster.Api.SendAsync(message);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Sends requests that must succeed.</summary>
    public static async Task SetUpAsync(this IStoryCluster cluster, params Request[] requests)
    {
        foreach (var request in requests)
        {
            var (code, body) = await cluster.SendAsync(request, "default");
            if (code >= HttpStatusCode.BadRequest) throw new InvalidOperationException($"{request.Method} {request.Path}: {body}");
        }
    }

    public static Task RenewLeaseAsync(this IStoryCluster cluster, string node)
    {
        var renewTime = cluster.Now.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ", CultureInfo.InvariantCulture);
        return cluster.SetUpAsync(Request.Patch($"leases/{node}", new { spec = new { renewTime } }));
    }

    /// <summary>The namespace of the story that an object belongs to. It contains no dash.</summary>
    public static string StoryOf(JsonObject o)
    {
        var about = o["involvedObject"] ?? o["metadata"]!;
        return (string?)about["namespace"] is { Length: > 0 } ns ? ns : ((string?)about["name"] ?? "").Split('-')[0];
    }
}
