using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Web;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Fakes;

/// <summary>As much of an API server as controllers notice: objects of all kinds with versions, watches, patches, finalizers,
/// preconditions and deletion, and that nothing new comes into a namespace that goes. It takes the place of the network below real
/// clients. No validation, no defaults, no access control.</summary>
public sealed partial class InMemoryApi : HttpMessageHandler
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, JsonObject> _objects = new(StringComparer.Ordinal);
    private readonly List<(long Version, string Key, JsonObject Object)> _removed = [];
    private readonly List<Watcher> _watchers = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _version = 1;
    private (string? Plural, long Version) _expired;

    /// <summary>Called inside every write, before it is seen: what other parts of a cluster would do to the object.</summary>
    public Action<ResourceType, JsonObject> OnWrite { get; set; } = (_, _) => { };

    /// <summary>Served besides the built-in kinds, but without discovery and patches.</summary>
    public IReadOnlyList<ResourceType> CustomKinds { get; set; } = [];

    /// <summary>The plural name of a resource that cannot be listed, as with a broken conversion webhook.</summary>
    public string? Unlistable { get; set; }

    /// <summary>The plural name of a resource that discovery does not show, as if it were not defined yet.</summary>
    public string? Undiscovered { get; set; }

    /// <summary>The plural name of a resource whose watches hold back their events until this is changed, so that caches lag.</summary>
    public string? Lagging
    {
        get;
        set
        {
            lock (_gate)
            {
                field = value;
                Deliver();
            }
        }
    }

    public ConcurrentQueue<string> Writes { get; } = new();

    /// <summary>The paths of the single objects that were requested.</summary>
    public ConcurrentQueue<string> Reads { get; } = new();

    /// <summary>Set to fail the test, which would otherwise wait in vain.</summary>
    public string? Problem
    {
        get;
        set
        {
            lock (_gate)
            {
                field = value;
                Wake();
            }
        }
    }

    public KubeClient Client(string name) => Client(name, this);

    /// <param name="handler">What requests pass before they get here.</param>
    public static KubeClient Client(string name, HttpMessageHandler handler) =>
        KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") },
            new KubeClientOptions { Handler = handler, UserAgent = name });

    public IReadOnlyList<JsonObject> All(string plural)
    {
        lock (_gate)
            return [.. _objects.Where(o => o.Key.StartsWith(plural + "|", StringComparison.Ordinal)).Select(
                o => (JsonObject)o.Value.DeepClone())];
    }

    /// <summary>Waits until the condition holds; fails with what there is if it never does.</summary>
    public async Task UntilAsync(Func<bool> condition, string what)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (true)
        {
            Task changed;
            lock (_gate) changed = _changed.Task;
            Assert.Null(Problem);
            if (condition()) return;
            try
            {
                await changed.WaitAsync(limit.Token);
            }
            catch (OperationCanceledException)
            {
                Assert.Fail($"never happened: {what}\nwrites:\n{string.Join('\n', Writes.TakeLast(40))}");
            }
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            var body = request.Content is null ? null : await request.Content.ReadAsStringAsync(cancellationToken);
            return Handle(request, body, cancellationToken);
        }
        catch (StatusException e)
        {
            return Answer((HttpStatusCode)e.Code, Encoding.UTF8.GetString(e.ToUtf8Json()));
        }
    }

    private HttpResponseMessage Handle(HttpRequestMessage request, string? body, CancellationToken cancellationToken)
    {
        var path = request.RequestUri!.AbsolutePath;
        if (Discovery.Answer(path, type => type.Plural != Undiscovered) is { } discovery)
            return Answer(HttpStatusCode.OK, discovery);
        var target = ApiPath.Parse(path, CustomKinds) ?? throw ApiErrors.PathNotFound();
        var query = HttpUtility.ParseQueryString(request.RequestUri.Query);
        if (request.Method == HttpMethod.Get && query["watch"] is "true" or "1")
            return Watch(target, query["labelSelector"], query["fieldSelector"], query["resourceVersion"], cancellationToken);
        if (request.Method == HttpMethod.Get && target.Name.Length == 0 && target.Kind.Plural == Unlistable)
            throw ApiErrors.InternalError("conversion webhook failed");
        if (request.Method != HttpMethod.Get)
            Writes.Enqueue($"{request.Headers.UserAgent} {request.Method} {path} {(target.Kind.Kind == "Event" ? "" : body)}");
        lock (_gate)
        {
            return request.Method.Method switch
            {
                "GET" when target.Name.Length == 0 =>
                    Answer(HttpStatusCode.OK, List(target, query["labelSelector"], query["fieldSelector"])),
                "GET" => Answer(HttpStatusCode.OK, Read(target, path).ToJsonString()),
                "POST" => Answer(HttpStatusCode.Created, Create(target, Parse(body)).ToJsonString()),
                "PUT" => Answer(HttpStatusCode.OK, Update(target, Parse(body)).ToJsonString()),
                "PATCH" => Answer(HttpStatusCode.OK, Patch(target, request.Content!.Headers.ContentType!.MediaType!, body!).ToJsonString()),
                _ => Answer(HttpStatusCode.OK, Delete(target, body is { Length: > 0 } ? Parse(body) : [])),
            };
        }
    }

    private static JsonObject Parse(string? body) => (JsonObject)JsonNode.Parse(body ?? "{}")!;

    private static string KeyOf(ApiPath path, string name) => $"{path.Kind.Plural}|{path.Namespace}|{name}";

    private static GroupResource ResourceOf(ApiPath path) => new(path.Kind.Group, path.Kind.Plural);

    private JsonObject Get(ApiPath path) =>
        _objects.TryGetValue(KeyOf(path, path.Name), out var o) ? o : throw ApiErrors.NotFound(ResourceOf(path), path.Name);

    private JsonObject Read(ApiPath target, string path)
    {
        Reads.Enqueue(path);
        Wake();
        return Get(target);
    }

    private string List(ApiPath path, string? labels, string? fields)
    {
        var items = _objects.Where(o => Matches(o.Key, o.Value, path, Selector.Parse(labels), FieldSelector.Parse(fields))).Select(
            o => o.Value.ToJsonString());
        return $$"""{"kind":"{{path.Kind.Kind}}List","apiVersion":"{{path.Kind.ApiVersion}}","metadata":{"resourceVersion":"{{_version}}"},"items":[{{string.Join(',', items)}}]}""";
    }

    private static bool Matches(string key, JsonObject o, ApiPath path, Selector labels, FieldSelector fields)
    {
        var parts = key.Split('|');
        return parts[0] == path.Kind.Plural && (path.Namespace.Length == 0 || parts[1] == path.Namespace)
            && labels.Matches(o["metadata"]!["labels"] as JsonObject)
            && fields.Matches(field => field switch
            {
                "metadata.name" => parts[2],
                "type" => (string?)o["type"] ?? "",
                "spec.nodeName" => (string?)o["spec"]?["nodeName"] ?? "",
                _ => parts[1],
            });
    }

    private void Wake()
    {
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.SetResult();
    }

    private static HttpResponseMessage Answer(HttpStatusCode code, string json) =>
        new(code) { Content = new StringContent(json, Encoding.UTF8, "application/json") };
}
