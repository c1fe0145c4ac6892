using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;
using MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;
using MiniKube.ControlPlane.ControllerManager.Protections;
using MiniKube.ControlPlane.ControllerManager.Protections.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Protections;

/// <summary>An aggregated API server can neither fill the memory of the controller manager nor occupy its workers.</summary>
public sealed class AggregatedServerTests
{
    private const int Many = 100_000;
    private const string ApiServices = "/apis/apiregistration.k8s.io/v1/apiservices";
    private const string ApiServiceList = """{"items":[{"spec":{"group":"example.com","service":{}}}]}""";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ResourceType Things = new() { Group = "example.com", Version = "v1", Kind = "Thing", Plural = "things" };

    [Theory]
    [InlineData("""{"metadata":{"uid":"#"}}""", false, 0)]
    [InlineData("""{"metadata":{"uid":"\ud800"}}""", false, 0)] // cannot be decoded
    [InlineData("""{"type":"ADDED","object":{"metadata":{"uid":"#"}}}""", true, 100)]
    public async Task A_monitor_pauses_at_the_limit_and_reports_no_deletions(string item, bool inWatch, int expected)
    {
        var items = Enumerable.Range(10_000, 200).Select(i => item.Replace("#", $"{i}", StringComparison.Ordinal));
        await using var client = InMemoryApi.Client("test", new Server(inWatch ? List([]) : List(items), string.Join('\n', items)));
        var limits = new GroupLimits(new MetadataBudget(61_000), new MetadataBudget(61_000), TimeProvider.System, NullLogger.Instance);
        var (seen, gone) = (0, 0);
        var monitor = new ResourceMonitor(client, Things, limits, [], _ => seen++, _ => gone++, new FakeTimeProvider(),
            NullLogger.Instance, default);
        using var late = new CancellationTokenSource(Patience);
        while (!monitor.IsPaused) await Task.Delay(1, late.Token);
        await monitor.Synced;
        await monitor.StopAsync();
        Assert.Equal((expected, 0), (seen, gone));
        limits.Held.Take(61_000);
        limits.Arriving.Take(61_000);
    }

    [Fact]
    public async Task The_monitors_of_a_group_take_turns()
    {
        const string Item = """{"metadata":{"uid":"u"}}""";
        await using var client = InMemoryApi.Client("test", new Server(List([Item]), $$"""{"type":"ADDED","object":{{Item}} }""" + "\n"));
        var limits = new GroupLimits(new MetadataBudget(), new MetadataBudget(), TimeProvider.System, NullLogger.Instance);
        var calls = Channel.CreateUnbounded<TaskScheduler>();
        var monitor = new ResourceMonitor(client, Things, limits, [], _ => calls.Writer.TryWrite(TaskScheduler.Current), _ => { },
            new FakeTimeProvider(), NullLogger.Instance, default);
        using var late = new CancellationTokenSource(Patience);
        var (ofList, ofEvent) = (await calls.Reader.ReadAsync(late.Token), await calls.Reader.ReadAsync(late.Token));
        await monitor.StopAsync();
        Assert.Equal((limits.Events, limits.Events, 1), (ofList, ofEvent, ofEvent.MaximumConcurrencyLevel));
    }

    [Fact]
    public async Task An_autoscaler_cannot_scale_an_object_outside_its_namespace()
    {
        await using var client = InMemoryApi.Client("test", new Server("{}", ""));
        var scales = new ScaleClient(client, new FakeTimeProvider());
        var thing = new ScaleTargetReference { ApiVersion = "example.com/v1", Kind = "Thing", Name = "x" };
        await scales.GetAsync("default", thing, default);
        var pool = thing with { Kind = "Pool" };
        Assert.True((await Assert.ThrowsAsync<StatusException>(() => scales.GetAsync("default", pool, default))).IsNotFound);
        await Assert.ThrowsAsync<StatusException>(() => scales.UpdateAsync("default", pool, new Scale(), 1, default));
    }

    [Fact]
    public async Task Quotas_do_not_count_too_many_objects_and_namespaces_delete_them_in_parts()
    {
        await using var client = InMemoryApi.Client("test",
            new Server(List(Enumerable.Range(0, 2 * Many).Select(i => $$$"""{"metadata":{"uid":"{{{i}}}"}}""")), ""));
        using var stop = new CancellationTokenSource(Patience);
        var counts = new ObjectCounts(client, Composed.MonitorGuard(), _ => { }, _ => { }, new FakeTimeProvider(), NullLogger.Instance);
        Assert.Null(await counts.CountAsync("things.example.com", "default", stop.Token));
        var content = await new NamespaceContentDeleter(client, new ContentLimits()).DeleteAsync("default", stop.Token);
        Assert.InRange(Assert.Single(content.Remaining).Value, 1, 3 * Many / 2);
        await stop.CancelAsync();
    }

    [Fact]
    public async Task Quotas_do_not_count_a_resource_as_one_of_another_group()
    {
        await using var client = InMemoryApi.Client("test", new Server(List(["""{"metadata":{"namespace":"default","uid":"u"}}"""]), ""));
        using var stop = new CancellationTokenSource(Patience);
        var counts = new ObjectCounts(client, Composed.MonitorGuard(), _ => { }, _ => { }, new FakeTimeProvider(), NullLogger.Instance);
        Assert.Equal(0, await counts.CountAsync("things.other.example.com", "default", stop.Token));
        await stop.CancelAsync();
    }

    [Fact]
    public async Task A_response_that_is_read_as_a_whole_is_limited()
    {
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") },
            new KubeClientOptions { Handler = new Server(List(Enumerable.Repeat("{}", 500)), ""), MaxResponseBytes = 1000 });
        await Assert.ThrowsAsync<HttpRequestException>(() => client.Metadata(Things).GetAsync(null, "a", default));
        Assert.Empty((await new NamespaceContentDeleter(client, new ContentLimits()).DeleteAsync("default", default)).Failures);
    }

    [Fact]
    public async Task A_server_with_many_resources_and_owners_that_it_never_sends_does_not_stop_garbage_collection()
    {
        var (api, time, logs) = (new InMemoryApi(), new FakeTimeProvider(), NullLoggerFactory.Instance);
        using var server = new Silent(api);
        await using var client = api.Client("test");
        await using var context = new ControllerContext(new InformerFactory(client, logs, time), name => InMemoryApi.Client(name, server),
            new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync([new ControllerEntry("garbage-collector", Composed.Collector)], stop.Token);
        await server.Asked.Task.WaitAsync(Patience);

        // Nor do users who name such owners in their own objects.
        Task AddAsync(string name, params OwnerReference[] owners) => client.Resource<ConfigMap>().CreateAsync(
            new ConfigMap { Metadata = new ObjectMeta { Namespace = "default", Name = name, OwnerReferences = owners } }, default);
        var owner = new OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "gone", Uid = "gone" };
        var silent = new OwnerReference { ApiVersion = "example.com/v1", Kind = "Thing", Name = "owner", Uid = "silent" };
        for (var i = 0; i < 10; i++) await AddAsync($"stuck-{i}", owner, silent);
        await AddAsync("left", owner with { Uid = "gone too" });
        await api.UntilAsync(() => api.All("configmaps").Count == 10, "the last ConfigMap is collected");
        await stop.CancelAsync();
        await running;
        Assert.Equal(AggregatedGroups.MaxResources, server.Listed.Distinct().Count());
        Assert.False(server.HadSeveralWaiting);
    }

    [Fact]
    public async Task The_worker_of_a_removed_group_is_stopped_and_its_queue_is_released()
    {
        var started = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        var workers = new GroupWorkers((_, _, stop) =>
        {
            started.SetResult(stop);
            return Task.Delay(Timeout.Infinite, stop);
        }, _ => "", new FakeTimeProvider(), NullLogger.Instance);
        await workers.AdjustAsync(["kept", "removed"], default);
        workers.QueueOf("removed")!.Add("key");
        var request = await started.Task.WaitAsync(Patience);

        Assert.Equal(["removed"], await workers.AdjustAsync(["kept"], default).WaitAsync(Patience));
        Assert.True(request.IsCancellationRequested);
        Assert.Null(workers.QueueOf("removed"));
        Assert.Equal(["kept"], await workers.AdjustAsync([], default));
    }

    [Fact]
    public async Task A_namespace_whose_work_hangs_leaves_workers_for_the_others()
    {
        var (api, time, logs) = (new InMemoryApi(), new FakeTimeProvider(), NullLoggerFactory.Instance);
        await using var client = api.Client("test");
        await using var context = new ControllerContext(
            new InformerFactory(client, logs, time), name => api.Client(name), new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource(Patience);
        var controller = new Hanging(context);
        var running = controller.RunAsync(stop.Token);
        for (var i = 0; i < 20; i++) controller.Add($"a/{i}");
        for (var i = 0; i < 5; i++) await controller.Begun.Reader.ReadAsync(stop.Token);

        controller.Add("b/1");

        Assert.Equal("b/1", await controller.Begun.Reader.ReadAsync(stop.Token));
        await stop.CancelAsync();
        await running;
    }

    [Theory]
    [InlineData(HttpStatusCode.NotFound)]
    [InlineData(HttpStatusCode.MethodNotAllowed)]
    public async Task A_namespace_is_not_empty_if_the_deletion_of_its_objects_is_refused(HttpStatusCode refusal)
    {
        await using var client = InMemoryApi.Client("test", new Server(List(["""{"metadata":{"name":"a"}}"""]), "", refusal));
        Assert.False((await new NamespaceContentDeleter(client, new ContentLimits()).DeleteAsync("shop", default)).IsGone);
    }

    [Fact]
    public async Task A_custom_metric_can_have_a_null_name()
    {
        const string Item = """{"describedObject":{"name":null},"value":"1","timestamp":"2000-01-01T00:00:00Z"}""";
        await using var client = InMemoryApi.Client("test", new Server(List([Item]), ""));
        var measures = await new MetricsReader(client).PodsAsync("default", new MetricIdentifier { Name = "m" }, "a=b", default);
        Assert.Equal("", Assert.Single(measures).Key);
    }

    [Fact]
    public async Task An_item_without_a_name_is_not_requested()
    {
        await using var client = InMemoryApi.Client("test", new Server("{}", ""));
        Assert.Null(await new MetadataClient(client, _ => { }).FindAsync(Things, "default", "", default));
    }

    [Fact]
    public void An_object_is_not_collected_because_its_owner_has_no_name() =>
        Assert.Empty(PartialObject.Read(Things, """{"metadata":{"ownerReferences":[{"kind":"Thing","uid":"u"}]}}"""u8).Owners);

    [Fact]
    public void A_lone_surrogate_in_metadata_is_invalid_JSON() =>
        Assert.Throws<JsonException>(() => PartialObject.Read(Things, """{"metadata":{"name":"\ud800"}}"""u8));

    private static string List(IEnumerable<string> items) => $$"""{"items":[{{string.Join(',', items)}}]}""";

    private sealed class Hanging(ControllerContext context) : KeyedController(context, "hanging", workers: 5)
    {
        public Channel<string> Begun { get; } = Channel.CreateUnbounded<string>();

        public void Add(string key) => Queue.Add(key);

        protected override Task ReconcileAsync(string key, CancellationToken cancellationToken)
        {
            Begun.Writer.TryWrite(key);
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }

    /// <summary>Adds a group of 60 resources with one object each. It answers neither watches nor requests for their owners.</summary>
    private sealed class Silent(InMemoryApi api) : DelegatingHandler(api)
    {
        private readonly ConcurrentQueue<CancellationToken> _requestsForOwners = new();

        public bool HadSeveralWaiting { get; private set; }

        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConcurrentQueue<string> Listed { get; } = new();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var (path, isWatch) = (request.RequestUri!.AbsolutePath, request.RequestUri.Query.Contains("watch", StringComparison.Ordinal));
            if (path == "/apis") return Answer(Groups());
            if (path == ApiServices) return Answer(ApiServiceList);
            if (!path.StartsWith("/apis/example.com/", StringComparison.Ordinal)) return await base.SendAsync(request, cancellationToken);
            if (path.EndsWith("/owner", StringComparison.Ordinal))
            {
                if (_requestsForOwners.Any(earlier => !earlier.IsCancellationRequested)) HadSeveralWaiting = true;
                _requestsForOwners.Enqueue(cancellationToken);
                Asked.TrySetResult();
            }

            if (isWatch || path.EndsWith("/owner", StringComparison.Ordinal)) await Task.Delay(Timeout.Infinite, cancellationToken);
            Listed.Enqueue(path);
            return Answer(List([$$$"""
                {"metadata":{"uid":"{{{path}}}",
                  "ownerReferences":[{"apiVersion":"example.com/v1","kind":"Thing","name":"owner","uid":"owner of {{{path}}}"}]}}
                """]));
        }

        private static HttpResponseMessage Answer(string json) => new(HttpStatusCode.OK) { Content = new StringContent(json) };

        private static string Groups()
        {
            var resources = Enumerable.Range(0, 60)
                .Select(i => $$"""{"resource":"things{{i}}","responseKind":{"kind":"Thing"},"verbs":["get","list","watch","delete"]}""");
            return List([$$"""
                {"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[{{string.Join(',', resources)}}]}]}
                """]);
        }
    }

    private sealed class Server(string list, string watch, HttpStatusCode deletion = HttpStatusCode.OK) : HttpMessageHandler
    {
        private const string Groups = """
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
              {"resource":"pools","responseKind":{"kind":"Pool"},"scope":"Cluster","verbs":["get"]},
              {"resource":"things.other","responseKind":{"kind":"Other"},"scope":"Namespaced","verbs":["list","watch"]},
              {"resource":"things","responseKind":{"kind":"Thing"},"scope":"Namespaced",
               "verbs":["list","watch","delete","deletecollection"]}]}]}]}
            """;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(request.Method == HttpMethod.Delete ? deletion : HttpStatusCode.OK)
            {
                Content = new StringContent(request.RequestUri!.AbsolutePath switch
                {
                    "/api" => "{}",
                    "/apis" => Groups,
                    ApiServices => ApiServiceList,
                    _ => request.RequestUri.Query.Contains("watch", StringComparison.Ordinal) ? watch : list,
                }, Encoding.UTF8),
            });
    }
}
