using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Scheduler.Cycle;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Preemption;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests;

/// <summary>The writes in the namespace <c>slow</c> wait for a webhook.</summary>
public sealed class SlowNamespaceTests : IDisposable
{
    private readonly World _world = new(new() { Queue = new() { MultiTenant = true } });
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(5));

    public void Dispose()
    {
        _stop.Dispose();
        _world.Dispose();
    }

    [Fact]
    public async Task Its_bindings_do_not_delay_those_of_others()
    {
        _world.Nodes(Make.Node("a", pods: 1000));
        for (var i = 0; i < 200; i++) _world.Watch.PodAdded(Slow(Make.Pod($"p{i}")));
        var run = _world.Loop.RunAsync(_stop.Token);
        await UntilAsync(() => _world.Queue.Count(QueuePlace.InFlight) >= 64);

        _world.Watch.PodAdded(Make.Pod("first"));
        _world.Watch.PodAdded(Make.Pod("second"));

        await UntilAsync(() => _world.Bound.Count == 2);
        Assert.Equal(200 - 64, _world.Queue.Count(QueuePlace.Active));
        _world.Webhook.SetResult();
        await UntilAsync(() => _world.Bound.Count == 202);
        await _stop.CancelAsync();
        await Task.WhenAny(run);
    }

    [Theory]
    [InlineData(false, "Unschedulable")]
    [InlineData(true, "SchedulerError")]
    public async Task Its_victims_delay_only_their_preemptor(bool fails, string reason)
    {
        _world.Nodes(Make.Node("a", cpu: "3"));
        _world.Watch.PodAdded(Slow(Make.Pod("victim", cpu: "2", node: "a")));
        _world.Watch.PodAdded(Make.Pod("vip", cpu: "2", priority: 9));

        var preemption = await _world.ScheduleNextAsync().WaitAsync(_stop.Token);

        Assert.Equal("vip", Assert.Single(_world.Queue.Nominated.On("a")).Name);
        Assert.Equal("a", await _world.ScheduleAsync(Make.Pod("other", cpu: "1", priority: 10)));
        Assert.Empty(_world.Statuses);
        if (fails) _world.Webhook.SetException(new HttpRequestException("no answer"));
        else _world.Webhook.SetResult();
        await preemption;
        Assert.Equal(("vip", reason, "a"), _world.Statuses.Select(s => (s.Pod, s.Reason, s.Nominated)).Single());
        Assert.Equal(1, _world.Queue.Count(QueuePlace.Backoff));
    }

    [Fact]
    public async Task A_preemptor_that_is_displaced_while_it_waits_loses_its_nomination()
    {
        _world.Nodes(Make.Node("a", cpu: "3"));
        _world.Watch.PodAdded(Slow(Make.Pod("victim", cpu: "2", node: "a")));
        _world.Watch.PodAdded(Make.Pod("high", cpu: "2", priority: 9));
        var displaced = await _world.ScheduleNextAsync();
        _world.Watch.PodAdded(Make.Pod("higher", cpu: "2", priority: 10));
        var winner = await _world.ScheduleNextAsync();

        _world.Webhook.SetResult();
        await Task.WhenAll(displaced, winner);

        Assert.Equal(["high=", "higher=a"], _world.Statuses.Select(s => $"{s.Pod}={s.Nominated}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Preemptors_share_the_eviction_of_a_victim()
    {
        var api = new InMemoryApi();
        using var webhook = new HangingWebhook(api, "slow");
        await using var client = InMemoryApi.Client("scheduler", webhook);
        var writer = new PreemptionWriter(client, null!, _ => _world, _world.Parts.Metrics, _world.Time, NullLogger.Instance);
        var victim = Make.Info(Slow(Make.Pod("victim")));
        using var abort = new CancellationTokenSource();

        var first = writer.EvictAsync([victim], Make.Info(Make.Pod("first")), "a", abort.Token);
        var second = writer.EvictAsync([victim], Make.Info(Make.Pod("second")), "a", _stop.Token);

        Assert.False(second.IsCompleted);
        await abort.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.False(writer.EvictAsync([victim], Make.Info(Make.Pod("retry")), "a", _stop.Token).IsCompleted);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second.WaitAsync(TimeSpan.FromMinutes(1)));
        await _stop.CancelAsync();
    }

    [Fact]
    public async Task Its_conditions_do_not_delay_those_of_others()
    {
        var api = new InMemoryApi();
        using var webhook = new HangingWebhook(api, "slow");
        await using var client = InMemoryApi.Client("scheduler", webhook);
        var pod = await client.Resource<Pod>().CreateAsync(Make.Pod("p"), default);
        var writer = new PodStatusWriter(client, TimeProvider.System, NullLogger.Instance);
        for (var i = 0; i < 20; i++) writer.Unscheduled(Make.Info(Slow(Make.Pod($"p{i}"))), "Unschedulable", "no", null);
        var run = writer.RunAsync(_stop.Token);
        await webhook.Called;

        writer.Unscheduled(Make.Info(pod), "Unschedulable", "no", null);

        await UntilAsync(() => api.All("pods")[0]["status"]?["conditions"] is not null);
        await _stop.CancelAsync();
        await run;
    }

    private static Pod Slow(Pod pod) => pod with { Metadata = pod.Metadata! with { Namespace = "slow" } };

    private async Task UntilAsync(Func<bool> condition)
    {
        while (!condition()) await Task.Delay(10, _stop.Token);
    }
}
