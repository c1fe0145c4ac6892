using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControllerManager.Tests.Controllers.Monitoring;

public sealed class ResourceMonitorsTests
{
    [Fact]
    public async Task A_new_APIService_is_discovered_before_the_periodic_refresh()
    {
        var (time, discoveries) = (new FakeTimeProvider(), 0);
        await using var client = new InMemoryApi().Client("test");
        await client.Resource<APIService>().CreateAsync(new APIService { Metadata = new ObjectMeta { Name = "v1.example.com" } }, default);
        using var stop = new CancellationTokenSource();
        var monitors = new ResourceMonitors(client, Composed.MonitorGuard(),
            _ => { }, (_, _) => { }, (_, _) => { },
            _ => Task.FromResult(Interlocked.Increment(ref discoveries)), time, NullLogger.Instance);
        var running = monitors.RunAsync(stop.Token);
        await monitors.Synced;

        for (var i = 0; i < 20_000 && Volatile.Read(ref discoveries) < 2; i++)
        {
            time.Advance(TimeSpan.FromMilliseconds(10));
            await Task.Delay(1);
        }

        await stop.CancelAsync();
        await running;
        Assert.True(discoveries > 1);
    }

    [Fact]
    public async Task A_discovery_that_fails_does_not_count()
    {
        var (server, time) = (new FailingDiscovery(new InMemoryApi()), new FakeTimeProvider());
        await using var client = InMemoryApi.Client("test", server);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var monitors = new ResourceMonitors(client, Composed.MonitorGuard(),
            _ => { }, (_, _) => { }, (_, _) => { }, _ => Task.CompletedTask, time,
            NullLogger.Instance);
        var running = monitors.RunAsync(stop.Token);
        await monitors.Synced;

        server.Fails = true;
        await client.Resource<APIService>().CreateAsync(new APIService { Metadata = new ObjectMeta { Name = "v1.example.com" } }, default);
        while (monitors.Discovered.IsCompleted) await Task.Delay(1, stop.Token);
        for (; server.Failures < 2; await Task.Delay(1, stop.Token)) time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(monitors.Discovered.IsCompleted);

        server.Fails = false;
        for (; !monitors.Discovered.IsCompleted; await Task.Delay(1, stop.Token)) time.Advance(TimeSpan.FromSeconds(1));
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task Only_the_built_in_events_are_left_out()
    {
        await using var client = InMemoryApi.Client("test", new CustomEvents(new InMemoryApi()));
        await client.Resource<Event>().CreateAsync(new Event { Metadata = new ObjectMeta { Namespace = "default", Name = "e" } }, default);
        using var stop = new CancellationTokenSource();
        var seen = new ConcurrentQueue<string>();
        var monitors = new ResourceMonitors(client, Composed.MonitorGuard(),
            o => seen.Enqueue(o.Resource.GroupResource.ToString()), (_, _) => { }, (_, _) => { },
            _ => Task.CompletedTask, new FakeTimeProvider(), NullLogger.Instance);
        var running = monitors.RunAsync(stop.Token);
        await monitors.Synced;

        await stop.CancelAsync();
        await running;
        Assert.Equal(["events.example.com"], seen.Distinct());
    }

    [Theory]
    [InlineData("Event", "Namespaced")]
    [InlineData("Other", "Cluster")]
    public async Task A_resource_that_is_defined_again_is_monitored_with_its_new_kind_and_scope(string kind, string scope)
    {
        var (server, time) = (new CustomEvents(new InMemoryApi()), new FakeTimeProvider());
        await using var client = InMemoryApi.Client("test", server);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var seen = new ConcurrentQueue<(string, bool)>();
        var monitors = new ResourceMonitors(client, Composed.MonitorGuard(),
            o => seen.Enqueue((o.Resource.Kind, o.Resource.Namespaced)), (_, _) => { },
            (_, _) => { }, _ => Task.CompletedTask, time, NullLogger.Instance);
        var running = monitors.RunAsync(stop.Token);
        await monitors.Synced;

        (server.Kind, server.Scope) = (kind, scope);

        for (; !seen.Contains((kind, scope == "Namespaced")); await Task.Delay(10, stop.Token)) time.Advance(TimeSpan.FromMinutes(1));
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task The_objects_of_an_aggregated_resource_still_count_after_its_kind_has_changed()
    {
        var (server, time) = (new LargeObjects(new InMemoryApi()), new FakeTimeProvider());
        await using var client = InMemoryApi.Client("test", server);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var seen = 0;
        var monitors = new ResourceMonitors(client, Composed.MonitorGuard(),
            _ => Interlocked.Increment(ref seen), (_, _) => { }, (_, _) => { },
            _ => Task.CompletedTask, time, NullLogger.Instance);
        var running = monitors.RunAsync(stop.Token);
        await monitors.Synced;

        server.HasChanged = true;

        for (; !server.IsSecondListed; await Task.Delay(10, stop.Token)) time.Advance(TimeSpan.FromSeconds(10));
        while (Volatile.Read(ref seen) <= LargeObjects.Count) await Task.Delay(10, stop.Token);
        await stop.CancelAsync();
        await running; // also waits for the list that is being reported
        Assert.InRange(seen, LargeObjects.Count + 1, (2 * LargeObjects.Count) - 1);
    }

    [Fact]
    public async Task A_new_resource_of_an_aggregated_server_is_found_within_half_a_minute()
    {
        // Use empty lists. A large one would pause the monitor, which also creates a five-minute timer.
        var (server, time) = (new LargeObjects(new InMemoryApi(), count: 0), new TimerLog());
        await using var client = InMemoryApi.Client("test", server);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var monitors = new ResourceMonitors(client, Composed.MonitorGuard(),
            _ => { }, (_, _) => { }, (_, _) => { }, _ => Task.CompletedTask, time,
            NullLogger.Instance);
        var running = monitors.RunAsync(stop.Token);
        await monitors.Synced;

        server.HasChanged = true;

        for (; !server.IsSecondListed; await Task.Delay(10, stop.Token)) time.Advance(TimeSpan.FromSeconds(10));
        await stop.CancelAsync();
        await running;
        Assert.DoesNotContain(TimeSpan.FromMinutes(5), time.Delays);
    }

    [Fact]
    public async Task The_monitors_of_removed_resources_are_stopped_together()
    {
        var (server, time) = (new LinkedWatches(new InMemoryApi()), new FakeTimeProvider());
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") },
            new KubeClientOptions { Handler = server, UserAgent = "test", TimeProvider = new FakeTimeProvider() });
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var monitors = new ResourceMonitors(client, Composed.MonitorGuard(),
            _ => { }, (_, _) => { }, (_, _) => { }, _ => Task.CompletedTask, time,
            NullLogger.Instance);
        var running = monitors.RunAsync(stop.Token);
        await monitors.Synced;

        for (; monitors.Monitored.Any(r => r.Group == "example.com"); await Task.Delay(1, stop.Token))
            time.Advance(TimeSpan.FromMinutes(1));

        Assert.False(stop.IsCancellationRequested);
        await stop.CancelAsync();
        await running;
    }

    /// <summary>Adds two resources, and removes them when both are watched. Neither watch ends until both are cancelled.</summary>
    private sealed class LinkedWatches(InMemoryApi api) : DelegatingHandler(api)
    {
        private const string Groups = """
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
              {"resource":"first","responseKind":{"kind":"First"},"verbs":["list","watch","delete"]},
              {"resource":"second","responseKind":{"kind":"Second"},"verbs":["list","watch","delete"]}]}]}]}
            """;

        private readonly ConcurrentQueue<Task> _watches = new();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var name = request.RequestUri!.Segments[^1];
            if (name == "apis" && _watches.Count < 2) return new() { Content = new StringContent(Groups) };
            if (name is not ("first" or "second")) return await base.SendAsync(request, cancellationToken);
            if (request.RequestUri.Query.Contains("watch", StringComparison.Ordinal))
            {
                var cancelled = Task.Delay(Timeout.Infinite, cancellationToken);
                _watches.Enqueue(cancelled);
                await Task.WhenAny(cancelled);
                await Task.WhenAll(_watches);
            }

            return new() { Content = new StringContent("""{"items":[]}""") };
        }
    }

    private sealed class TimerLog : FakeTimeProvider
    {
        public ConcurrentQueue<TimeSpan> Delays { get; } = new();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Delays.Enqueue(dueTime);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }

    private sealed class FailingDiscovery(InMemoryApi api) : DelegatingHandler(api)
    {
        public bool Fails { get; set; }

        public int Failures { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (!Fails || request.RequestUri!.AbsolutePath != "/apis") return base.SendAsync(request, cancellationToken);
            Failures++;
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.InternalServerError));
        }
    }

    /// <summary>An aggregated resource whose objects take more than half of the group's limit. After the change, it has another kind and
    /// cannot be listed, and there is a second resource of the same size.</summary>
    private sealed class LargeObjects(InMemoryApi api, int count = LargeObjects.Count) : DelegatingHandler(api)
    {
        public const int Count = 1000;

        public bool HasChanged { get; set; }

        public bool IsSecondListed { get; private set; }

        private string Groups => $$"""
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
              {{(HasChanged ? Resource("first", "Other") + "," + Resource("second", "Second") : Resource("first", "First"))}}]}]}]}
            """;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var name = request.RequestUri!.Segments[^1];
            if (name is not ("apis" or "apiservices" or "first" or "second")) return await base.SendAsync(request, cancellationToken);
            if (request.RequestUri.Query.Contains("watch", StringComparison.Ordinal) || (name == "first" && HasChanged))
                await Task.Delay(Timeout.Infinite, cancellationToken);
            if (name == "apis") return Answer(Groups);
            if (name == "apiservices") return Answer("""{"items":[{"spec":{"group":"example.com","service":{}}}]}""");
            if (name == "second") IsSecondListed = true;
            var finalizer = new string('x', 20_000);
            var items = Enumerable.Range(0, count)
                .Select(i => $$"""{"metadata":{"uid":"{{name}}{{i}}","finalizers":["{{finalizer}}"]} }""");
            return Answer($$"""{"items":[{{string.Join(',', items)}}]}""");
        }

        private static string Resource(string name, string kind) =>
            $$"""{"resource":"{{name}}","responseKind":{"kind":"{{kind}}"},"verbs":["list","watch","delete"]}""";

        private static HttpResponseMessage Answer(string json) => new() { Content = new StringContent(json) };
    }

    /// <summary>Serves the core group, and a custom resource named <c>events</c> with one object.</summary>
    private sealed class CustomEvents(InMemoryApi api) : DelegatingHandler(api)
    {
        public string Kind { get; set; } = "Event";

        public string Scope { get; set; } = "Cluster";

        private string Groups => $$"""
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
              {"resource":"events","responseKind":{"kind":"{{Kind}}"},"scope":"{{Scope}}","verbs":["list","watch","delete"]}]}]}]}
            """;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var path = request.RequestUri!.AbsolutePath;
            if (path is not ("/apis" or "/apis/example.com/v1/events")) return await base.SendAsync(request, cancellationToken);
            if (request.RequestUri.Query.Contains("watch", StringComparison.Ordinal)) await Task.Delay(Timeout.Infinite, cancellationToken);
            return new() { Content = new StringContent(path == "/apis" ? Groups : """{"items":[{"metadata":{"uid":"u"}}]}""") };
        }
    }
}
