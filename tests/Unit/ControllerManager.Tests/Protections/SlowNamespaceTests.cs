using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodGc;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Protections;

/// <summary>The writes in the namespace <c>a-slow</c> hang. Its pods come first, by name and by age.</summary>
public sealed class SlowNamespaceTests : IAsyncLifetime
{
    private readonly InMemoryApi _api = new();
    private readonly FakeTimeProvider _time = new(Now) { AutoAdvanceAmount = TimeSpan.FromTicks(1) };
    private readonly CancellationTokenSource _stop = new();
    private readonly HangingWebhook _webhook;
    private readonly KubeClient _client;
    private readonly ControllerContext _context;
    private Task _running = Task.CompletedTask;

    public SlowNamespaceTests()
    {
        (_webhook, _client) = (new HangingWebhook(_api, "a-slow"), _api.Client("test"));
        _context = new ControllerContext(new InformerFactory(_client, NullLoggerFactory.Instance, TimeProvider.System),
            name => InMemoryApi.Client(name, _webhook), new MetricRegistry(), _time, NullLoggerFactory.Instance);
    }

    private List<Pod> OtherPods => [.. _api.All("pods").Select(p => ApiJson.FromDocument<Pod>(p)).Where(p => p.Namespace == "default")];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        await _context.DisposeAsync();
        await _client.DisposeAsync();
        _webhook.Dispose();
        _api.Dispose();
        _stop.Dispose();
    }

    [Fact]
    public async Task The_other_pods_of_a_failed_node_are_marked()
    {
        var down = new NodeStatus { Conditions = [new NodeCondition { Type = "Ready", Status = "Unknown", Reason = "NodeStatusUnknown" }] };
        await _client.Resource<Node>().CreateAsync(new Node { Metadata = new() { Name = "node-1" }, Status = down }, default);

        await StartAsync("Running", c => new NodeLifecycleController(c, new ControllerManagerOptions()));

        await _api.UntilAsync(() => OtherPods.TrueForAll(p => !p.IsReady), "the marks");
    }

    [Fact]
    public async Task The_other_pods_of_a_missing_node_are_collected()
    {
        await StartAsync("Running", c => new PodGcController(c, threshold: 0));

        for (; !_webhook.Called.IsCompleted; await Task.Yield()) _time.Advance(TimeSpan.FromSeconds(1));

        await _api.UntilAsync(() => OtherPods.Count == 0, "the collection");
    }

    [Fact]
    public async Task The_other_terminated_pods_above_the_threshold_are_collected()
    {
        await StartAsync("Succeeded", c => new PodGcController(c, threshold: 1));

        await _api.UntilAsync(() => OtherPods.Count == 1, "the collection");
    }

    [Fact]
    public async Task A_pod_that_an_API_server_has_marked_but_not_removed_is_collected()
    {
        await _client.Resource<Node>().CreateAsync(new Node { Metadata = new() { Name = "node-1" } }, default);
        await StartAsync("Succeeded", c => new PodGcController(c, threshold: 0));
        var pod = WholePod("marked", phase: "Succeeded").Deleting();
        await _client.Resource<Pod>().CreateAsync(pod with { Metadata = pod.Metadata! with { DeletionGracePeriodSeconds = 0 } }, default);
        Assert.Equal(4, OtherPods.Count);

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        for (; OtherPods.Exists(p => p.Name == "marked"); await Task.Delay(1, limit.Token)) _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(3, OtherPods.Count);
    }

    private async Task StartAsync(string phase, Func<ControllerContext, IController> create)
    {
        for (var i = 0; i < 23; i++)
        {
            var pod = WholePod($"p{i:D2}", phase: phase);
            await _client.Resource<Pod>().CreateAsync(
                pod with { Metadata = pod.Metadata! with { Namespace = i < 20 ? "a-slow" : "default" } }, default);
        }

        Assert.Equal(3, OtherPods.Count(p => p.IsReady && p.Phase == phase));
        _running = _context.RunAsync([new ControllerEntry("test", create)], _stop.Token);
    }
}
