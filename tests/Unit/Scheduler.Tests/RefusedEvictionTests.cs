using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Plugins.Preemption;
using MiniKube.ControlPlane.Scheduler.Preemption;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests;

/// <summary>A webhook refuses the deletion of the pods whose names start with <c>kept</c>.</summary>
public sealed class RefusedEvictionTests : IDisposable
{
    private static readonly Dictionary<string, string> App = new() { ["app"] = "a" };

    // The search for candidates may end after the first one.
    private readonly World _world = new(new SchedulerConfiguration
    {
        Profiles =
            [new() { Arguments = new Dictionary<string, object> { [DefaultPreemption.PluginName] = new PreemptionArguments(0, 1) } }],
    });

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task Other_pods_of_the_namespace_are_avoided_on_all_nodes()
    {
        _world.Nodes(Make.Node("a", cpu: "1"), Make.Node("b", cpu: "1"), Make.Node("c", cpu: "1"));
        Run("tenant", "kept-a", 1, "a");
        Run("tenant", "kept-b", 1, "b");
        Run("default", "web", 5, "c");

        Assert.Equal(["kept-a", "web"], await VictimsAsync(attempts: 2));
        Assert.Equal("vip", Assert.Single(_world.Queue.Nominated.On("c")).Name);
    }

    [Theory]
    [InlineData("tenant")]
    [InlineData("default")]
    public async Task Another_pod_of_the_node_is_evicted_instead(string ns)
    {
        _world.Nodes(Make.Node("a", cpu: "2"));
        Run("tenant", "kept", 1, "a");
        Run(ns, "web", 5, "a");

        Assert.Equal(["kept", "web"], await VictimsAsync(attempts: 2));
    }

    [Fact]
    public async Task Without_another_choice_the_victims_are_tried_in_turn()
    {
        _world.Nodes(Make.Node("a", cpu: "2"));
        Run("tenant", "kept-1", 1, "a");
        Run("default", "kept-2", 2, "a");

        Assert.Equal(["kept-1", "kept-2", "kept-1", "kept-2"], await VictimsAsync(attempts: 4));
    }

    [Theory]
    [InlineData("a", "2")]
    [InlineData("b", "1")]
    public async Task A_failure_is_no_reason_to_violate_a_budget(string node, string cpu)
    {
        _world.Nodes([.. new[] { "a", node }.Distinct().Select(name => Make.Node(name, cpu: cpu))]);
        _world.Budgets =
            [new() { Metadata = new() { Namespace = "default", Name = "all" }, Spec = new() { Selector = new() { MatchLabels = App } } }];
        Run("tenant", "kept", 1, "a");
        Run("default", "web", 5, node);

        Assert.Equal(["kept", "kept"], await VictimsAsync(attempts: 2));
    }

    [Fact]
    public async Task A_failure_is_forgotten()
    {
        _world.Nodes(Make.Node("a", cpu: "2"));
        Run("tenant", "kept", 1, "a");
        Run("default", "web", 5, "a");

        Assert.Equal(["kept", "kept"], await VictimsAsync(attempts: 2, FailedEvictions.Retention));
    }

    [Theory]
    [InlineData("refusal", true)]
    [InlineData("timeout", true)]
    [InlineData("limit", true)]
    [InlineData("lost connection", false)]
    [InlineData("outage", false)]
    public async Task The_writer_records_the_failures_that_a_webhook_can_cause(string failure, bool isRecorded)
    {
        using var server = new FailingDeletions(new InMemoryApi(), failure);
        await using var client = InMemoryApi.Client("scheduler", server);
        var writer = new PreemptionWriter(client, null!, _ => _world, _world.Parts.Metrics, _world.Time, NullLogger.Instance);
        var victim = Make.Info(await client.Resource<Pod>().CreateAsync(Make.Pod("kept"), default));
        var vip = Make.Info(Make.Pod("vip"));

        await writer.EvictAsync([Make.Info(Make.Pod("gone"))], vip, "a", default);
        await Assert.ThrowsAnyAsync<Exception>(() => writer.EvictAsync([victim], vip, "a", default));

        Assert.Equal(isRecorded, writer.Failures.PenaltyOf(victim) != default);
    }

    private void Run(string ns, string name, int priority, string node)
    {
        var pod = Make.Pod(name, cpu: "1", priority: priority, node: node);
        _world.Watch.PodAdded(pod with { Metadata = pod.Metadata! with { Namespace = ns, Labels = App } });
    }

    private async Task<List<string>> VictimsAsync(int attempts, TimeSpan? interval = null)
    {
        _world.EvictionFails = victim => victim.Name.StartsWith("kept", StringComparison.Ordinal);
        await _world.ScheduleAsync(Make.Pod("vip", cpu: "1", priority: 100));
        for (var i = 1; i < attempts; i++)
        {
            _world.Time.Advance(interval ?? TimeSpan.FromSeconds(10));
            await _world.DrainAsync();
        }

        return _world.Evicted;
    }

    private sealed class FailingDeletions(InMemoryApi api, string failure) : DelegatingHandler(api)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.Method != HttpMethod.Delete ? base.SendAsync(request, cancellationToken)
            : failure == "refusal" ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden))
            : failure == "limit" ? throw ApiErrors.FromResponse(429, [])
            : failure == "outage" ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.GatewayTimeout))
            : throw new HttpRequestException(failure, failure == "timeout" ? new TimeoutException() : null);
    }
}
