using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.ResourceQuotas;

public sealed class QuotaFlowTests
{
    [Fact]
    public async Task A_terminating_pod_is_counted_until_its_grace_period_ends()
    {
        var time = new FakeTimeProvider(Now);
        await using var world = new ControllerWorld(time: time);
        var pod = WholePod("stuck").Deleting();
        await world.CreateAsync(pod with { Metadata = pod.Metadata! with { DeletionGracePeriodSeconds = 10 } });
        await world.UntilCachedAsync<Pod>(_ => true);
        var hard = new Dictionary<string, Quantity> { ["pods"] = new("5") };
        await world.CreateAsync(new ResourceQuota { Metadata = new() { Namespace = "default", Name = "q" }, Spec = new() { Hard = hard } });
        await UntilUsedAsync(1);
        await world.UntilCollectorHasSeenAsync(m => new ConfigMap { Metadata = m });

        time.Advance(TimeSpan.FromSeconds(11));

        await UntilUsedAsync(0);

        Task UntilUsedAsync(int pods) => world.UntilCachedAsync<ResourceQuota>(q => q.Status?.Used?["pods"].Value == pods);
    }

    [Fact]
    public async Task A_namespace_whose_writes_hang_does_not_delay_the_quotas_of_others()
    {
        var (api, time, logs) = (new InMemoryApi(), new FakeTimeProvider(), NullLoggerFactory.Instance);
        using var webhook = new HangingWebhook(api, "slow");
        await using var client = api.Client("test");
        await using var context = new ControllerContext(new InformerFactory(client, logs, time), name => InMemoryApi.Client(name, webhook),
            new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource();
        var hard = new Dictionary<string, Quantity> { ["configmaps"] = new("5") };
        for (var i = 0; i < 5; i++) await AddAsync("slow", $"q{i}");
        var running = context.RunAsync([new ControllerEntry("quota", Composed.Quotas)], stop.Token);
        await webhook.Called;

        await AddAsync("default", "q");

        await api.UntilAsync(() => api.All("resourcequotas").Any(q => q["status"]?["used"] is not null), "the status");
        await stop.CancelAsync();
        await running;

        Task AddAsync(string ns, string name) => client.Resource<ResourceQuota>().CreateAsync(
            new ResourceQuota { Metadata = new() { Namespace = ns, Name = name }, Spec = new() { Hard = hard } }, default);
    }

    [Fact]
    public async Task A_list_that_hangs_is_not_awaited_and_its_arrival_is_reported()
    {
        var (time, counted) = (new FakeTimeProvider(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        using var server = new HeldRequests(new InMemoryApi());
        await using var client = InMemoryApi.Client("test", server);
        var resource = new CountedResource(client, BuiltInResources.Of<ConfigMap>(), null, _ => { }, counted.SetResult, () => { }, time,
            NullLogger.Instance, default);
        var count = resource.CountInAsync("default", default);

        time.Advance(TimeSpan.FromSeconds(1));

        Assert.Null(await count.WaitAsync(TimeSpan.FromMinutes(2)));
        server.Released.SetResult();
        await counted.Task.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(0, await resource.CountInAsync("default", default));
        await resource.StopAsync();
    }

    [Fact]
    public async Task A_late_404_is_not_reported_as_a_list()
    {
        var (time, resumed) = (new FakeTimeProvider(), false);
        var unserved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var server = new RemovedThings(new InMemoryApi(), time);
        await using var client = InMemoryApi.Client("test", server);
        var things = new ResourceType { Group = "example.com", Version = "v1", Kind = "Thing", Plural = "things" };
        var resource = new CountedResource(client, things, null, _ => { }, () => resumed = true, () => unserved.TrySetResult(), time,
            NullLogger.Instance, default);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(await resource.CountInAsync("default", default));

        await AdvanceUntilAsync(time, () => unserved.Task.IsCompleted);

        await resource.StopAsync();
        Assert.False(resumed);
        Assert.Null(await resource.CountInAsync("default", default));
    }

    [Fact]
    public async Task A_resource_that_could_not_be_counted_is_counted_again_without_an_event()
    {
        const string Constraint = "count/things.example.com";
        var (api, time, logs) = (new InMemoryApi(), new FakeTimeProvider(), NullLoggerFactory.Instance);
        using var server = new RemovedThings(api, time);
        await using var client = api.Client("test");
        await using var context = new ControllerContext(new InformerFactory(client, logs, time), name => InMemoryApi.Client(name, server),
            new MetricRegistry(), time, logs);
        var (quotas, hard) = (client.Resource<ResourceQuota>(), new Dictionary<string, Quantity> { [Constraint] = new("5") });
        var quota = await quotas.CreateAsync(
            new ResourceQuota { Metadata = new() { Namespace = "default", Name = "q" }, Spec = new() { Hard = hard } }, default);
        await quotas.UpdateStatusAsync(quota with { Status = new() { Hard = hard, Used = hard } }, default);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync([new ControllerEntry("quota", Composed.Quotas)], stop.Token);

        await AdvanceUntilAsync(time, () => (string?)api.All("resourcequotas")[0]["status"]!["used"]![Constraint] == "0");

        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task Quotas_are_counted_again_some_time_after_a_404()
    {
        var (time, delay) = (new FakeTimeProvider(), (TimeSpan?)null);
        using var server = new RemovedThings(new InMemoryApi(), time);
        await using var client = InMemoryApi.Client("test", server);
        using var stop = new CancellationTokenSource();
        var counts = new ObjectCounts(client, Composed.MonitorGuard(), _ => { }, after => delay = after, time, NullLogger.Instance);
        var running = Task.WhenAll(counts.RunAsync(stop.Token), counts.CountAsync("things.example.com", "default", stop.Token));

        await AdvanceUntilAsync(time, () => delay is not null);

        await stop.CancelAsync();
        await running;
        Assert.Equal(ObjectCounts.CountAgain, delay);
    }

    [Theory]
    [InlineData("things.example.com", null)]
    [InlineData("things.a.example.com", 0)]
    [InlineData("things", 0)]
    public async Task The_count_of_an_unavailable_group_is_unknown(string resource, int? expected)
    {
        using var server = new UnavailableGroup(new InMemoryApi());
        await using var client = InMemoryApi.Client("test", server);
        var counts = new ObjectCounts(client, Composed.MonitorGuard(), _ => { }, _ => { }, new FakeTimeProvider(), NullLogger.Instance);
        Assert.Equal(expected, await counts.CountAsync(resource, "default", default));
    }

    private static async Task AdvanceUntilAsync(FakeTimeProvider time, Func<bool> condition)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        for (; !condition(); await Task.Delay(1, late.Token)) time.Advance(TimeSpan.FromSeconds(1));
    }

    /// <summary>Adds a resource that is removed while its first list hangs.</summary>
    private sealed class RemovedThings(InMemoryApi api, TimeProvider time) : DelegatingHandler(api)
    {
        private const string Groups = """
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
              {"resource":"things","scope":"Namespaced","responseKind":{"kind":"Thing"},"verbs":["list","watch"]}]}]}]}
            """;

        private bool _isRemoved;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var name = request.RequestUri!.Segments[^1];
            if (name == "apis" && !_isRemoved) return new() { Content = new StringContent(Groups) };
            if (name != "things") return await base.SendAsync(request, cancellationToken);
            await Task.Delay(TimeSpan.FromSeconds(30), time, cancellationToken);
            _isRemoved = true;
            return new HttpResponseMessage(HttpStatusCode.NotFound);
        }
    }

    private sealed class UnavailableGroup(InMemoryApi api) : DelegatingHandler(api)
    {
        private const string Groups = """
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","freshness":"Stale"}]}]}
            """;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath == "/apis"
                ? Task.FromResult(new HttpResponseMessage { Content = new StringContent(Groups) })
                : base.SendAsync(request, cancellationToken);
    }

    private sealed class HeldRequests(InMemoryApi api) : DelegatingHandler(api)
    {
        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await Released.Task.WaitAsync(cancellationToken);
            return await base.SendAsync(request, cancellationToken);
        }
    }
}
