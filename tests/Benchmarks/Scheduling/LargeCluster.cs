using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>As much of an API server as a scheduler and a controller manager need, with many nodes and bound pods. Their text is written
/// for each request, so that the server stays small. Objects that clients write are sent to watches, but not stored.</summary>
internal sealed class LargeCluster : IAsyncDisposable
{
    private const string Success = """{"kind":"Status","apiVersion":"v1","status":"Success"}""";
    private readonly WebApplication _app;
    private readonly int _nodes;
    private readonly int _bound;
    private readonly ConcurrentDictionary<string, WatchHub> _hubs = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> _waiting = new(StringComparer.Ordinal);
    private readonly int[] _podVersions;
    private TaskCompletionSource _allBound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _version = 1;

    private LargeCluster(WebApplication app, int nodes, int bound) =>
        (_app, _nodes, _bound, _podVersions) = (app, nodes, bound, [.. Enumerable.Repeat(1, bound)]);

    public string Address => _app.Urls.First();

    /// <summary>A client watches pods after it has read all of them.</summary>
    public WatchHub Pods => HubOf("pods");

    /// <summary>The number of writes by method and resource, other than bindings and events.</summary>
    public ConcurrentDictionary<string, int> Writes { get; } = new(StringComparer.Ordinal);

    public static async Task<LargeCluster> StartAsync(int nodes, int bound)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k =>
        {
            k.Listen(IPAddress.Loopback, 0);
            k.Limits.MinResponseDataRate = null;
        });
        var cluster = new LargeCluster(builder.Build(), nodes, bound);
        cluster._app.Run(cluster.HandleAsync);
        await cluster._app.StartAsync();
        return cluster;
    }

    /// <summary>Creates pods, and returns how long it took until the last of them was bound.</summary>
    public async Task<TimeSpan> PlaceAsync(int first, int count)
    {
        _allBound = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        for (var i = first; i < first + count; i++) _waiting[LargeClusterObjects.NameOf(i)] = i;
        var began = Stopwatch.GetTimestamp();
        for (var i = first; i < first + count; i++) Pods.Send("ADDED", LargeClusterObjects.Pod(i, null, NextVersion()));
        await _allBound.Task;
        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>Reports a new version of one of the pods that were bound from the start.</summary>
    public void ChangePod(int index)
    {
        _podVersions[index] = NextVersion();
        Pods.Send("MODIFIED", BoundPod(index), () => PodMetadata(index));
    }

    public void RenewLease(int node) => HubOf("leases").Send("MODIFIED", LargeClusterObjects.Lease(node, NextVersion()));

    public async ValueTask DisposeAsync()
    {
        using var now = new CancellationTokenSource(TimeSpan.Zero);
        await _app.StopAsync(now.Token);
        await _app.DisposeAsync();
    }

    private WatchHub HubOf(string resource) => _hubs.GetOrAdd(resource, _ => new WatchHub());

    private int NextVersion() => Interlocked.Increment(ref _version);

    private string BoundPod(int index) => LargeClusterObjects.Pod(index, LargeClusterObjects.NodeName(index % _nodes), _podVersions[index]);

    private string PodMetadata(int index) => LargeClusterObjects.PodMetadata(index, _podVersions[index]);

    private Task HandleAsync(HttpContext http)
    {
        http.Response.ContentType = "application/json";
        var path = http.Request.Path.Value!.Split('/');
        if (path.Length == 2) return http.Response.WriteAsync(Discovery(ofCore: path[1] == "api"), http.RequestAborted);
        var rest = path[(path[1] == "api" ? 3 : 4)..];
        if (rest is ["namespaces", _, _, ..]) rest = rest[2..];
        var isPartial = http.Request.Headers.Accept.ToString().Contains("PartialObjectMetadata", StringComparison.Ordinal);
        return (http.Request.Method, rest) switch
        {
            ("GET", [var resource]) when http.Request.Query.ContainsKey("watch") => HubOf(resource).ServeAsync(http, isPartial),
            ("GET", [var resource]) => ListAsync(http, resource, isPartial),
            ("GET", [var resource, var name]) => GetAsync(http, resource, name),
            ("POST", ["pods", var pod, "binding"]) => BindAsync(http, pod),
            (_, ["events", ..]) => http.Response.WriteAsync("""{"metadata":{"name":"event"}}""", http.RequestAborted),
            _ => WriteAsync(http, rest[0]),
        };
    }

    private (int Count, Func<int, string> Write) ObjectsOf(string resource, bool isPartial) => resource switch
    {
        "nodes" => (_nodes, LargeClusterObjects.Node),
        "leases" => (_nodes, i => LargeClusterObjects.Lease(i, 1)),
        "pods" => (_bound, isPartial ? PodMetadata : BoundPod),
        "replicasets" => (_bound / LargeClusterObjects.PodsPerApp, LargeClusterObjects.ReplicaSet),
        "deployments" => (_bound / LargeClusterObjects.PodsPerApp, LargeClusterObjects.Deployment),
        "services" => (_bound / LargeClusterObjects.PodsPerApp, LargeClusterObjects.Service),
        _ => (0, _ => ""),
    };

    private async Task ListAsync(HttpContext http, string resource, bool isPartial)
    {
        var (count, write) = ObjectsOf(resource, isPartial);
        var first = Number("continue") ?? 0;
        var end = Math.Min(count, first + (Number("limit") ?? count));
        var next = end < count ? end.ToString(CultureInfo.InvariantCulture) : "";
        await http.Response.WriteAsync($$"""{"metadata":{"resourceVersion":"1","continue":"{{next}}"},"items":[""", http.RequestAborted);
        for (var i = first; i < end; i++) await http.Response.WriteAsync((i > first ? "," : "") + write(i), http.RequestAborted);
        await http.Response.WriteAsync("]}", http.RequestAborted);

        int? Number(string name) => int.TryParse(http.Request.Query[name], CultureInfo.InvariantCulture, out var value) ? value : null;
    }

    // The garbage collector asks for owners that it has not seen yet. Their names have their number after the first hyphen.
    private Task GetAsync(HttpContext http, string resource, string name)
    {
        var (count, write) = ObjectsOf(resource, isPartial: false);
        if (name.Split('-', '.') is [_, var number, ..] && int.TryParse(number, CultureInfo.InvariantCulture, out var at) && at < count)
            return http.Response.WriteAsync(write(at), http.RequestAborted);
        http.Response.StatusCode = StatusCodes.Status404NotFound;
        return http.Response.WriteAsync("""{"kind":"Status","status":"Failure","reason":"NotFound","code":404}""", http.RequestAborted);
    }

    private async Task BindAsync(HttpContext http, string pod)
    {
        using var binding = await JsonDocument.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted);
        var node = binding.RootElement.GetProperty("target").GetProperty("name").GetString();
        await http.Response.WriteAsync(Success, http.RequestAborted);
        if (!_waiting.TryRemove(pod, out var index)) return;
        Pods.Send("MODIFIED", LargeClusterObjects.Pod((int)index, node, NextVersion()));
        if (_waiting.IsEmpty) _allBound.TrySetResult();
    }

    private async Task WriteAsync(HttpContext http, string resource)
    {
        var (method, answer) = (http.Request.Method, "{}");
        Writes.AddOrUpdate($"{method} {resource}", 1, (_, count) => count + 1);
        if (method is "POST" or "PUT")
        {
            var written = (await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!;
            var (metadata, version) = (written["metadata"]!, NextVersion());
            metadata["resourceVersion"] = version.ToString(CultureInfo.InvariantCulture);
            metadata["uid"] ??= Guid.NewGuid().ToString();
            metadata["name"] ??= $"{(string?)metadata["generateName"]}{version:x5}";
            answer = written.ToJsonString();
            HubOf(resource).Send(method == "POST" ? "ADDED" : "MODIFIED", answer);
        }

        await http.Response.WriteAsync(answer, http.RequestAborted);
    }

    private static string Discovery(bool ofCore) => JsonSerializer.Serialize(new
    {
        items = BuiltInResources.All.Where(r => (r.Group.Length == 0) == ofCore).Select(r => new
        {
            metadata = new { name = r.Group },
            versions = (object[])[new { version = r.Version, resources = (object[])[Describe(r)] }],
        }),
    });

    private static object Describe(ResourceType resource) => new
    {
        resource = resource.Plural,
        responseKind = new { kind = resource.Kind },
        scope = resource.Namespaced ? "Namespaced" : "Cluster",
        verbs = resource.Verbs,
    };
}
