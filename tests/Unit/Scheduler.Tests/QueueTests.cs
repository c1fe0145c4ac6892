using MiniKube.ControlPlane.Scheduler.Cycle;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests;

public sealed class QueueTests : IDisposable
{
    private readonly World _world = new(new() { Queue = new() { MultiTenant = true } });

    private SchedulingQueue Queue => _world.Queue;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task By_default_pods_are_scheduled_by_age_whatever_their_namespace()
    {
        using var world = new World();
        foreach (var (index, ns) in "aaab".Index())
        {
            var pod = Make.Pod($"p{index}");
            world.Queue.AddOrUpdate(Make.Info(pod with { Metadata = pod.Metadata! with { Namespace = $"{ns}" } }));
            world.Time.Advance(TimeSpan.FromSeconds(1));
        }

        for (var i = 0; i < SchedulingQueue.SharedBindings; i++) world.Queue.BindingStarted("a");
        foreach (var ns in "aaab")
        {
            Assert.Equal($"{ns}", (await world.Queue.PopAsync(default)).Pod.Namespace);
            world.Time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    [Fact]
    public async Task A_rejected_pod_is_retried_after_those_that_were_waiting()
    {
        Queue.AddOrUpdate(Make.Info(Make.Pod("rejected")));
        var rejected = await Queue.PopAsync(default);
        _world.Time.Advance(TimeSpan.FromSeconds(1));
        Queue.AddOrUpdate(Make.Info(Make.Pod("waiting")));
        _world.Time.Advance(TimeSpan.FromSeconds(1));
        Queue.Reject(rejected, new HashSet<string>());
        _world.Time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal("default/waiting", (await Queue.PopAsync(default)).Pod.Key);
    }

    [Fact]
    public async Task Backoff_doubles_up_to_its_limit()
    {
        Queue.AddOrUpdate(Make.Info(Make.Pod("p")));
        foreach (var seconds in new[] { 1, 2, 4, 8, 10, 10 })
        {
            Queue.Reject(await Queue.PopAsync(default), new HashSet<string>());
            _world.Time.Advance(TimeSpan.FromSeconds(seconds - 0.1));
            Assert.Equal(1, Queue.Count(QueuePlace.Backoff));
            _world.Time.Advance(TimeSpan.FromSeconds(0.2));
            Assert.Equal(1, Queue.Count(QueuePlace.Active));
        }
    }

    [Fact]
    public async Task Backoff_ends_although_the_clock_was_set_back()
    {
        Queue.AddOrUpdate(Make.Info(Make.Pod("p")));
        Queue.Reject(await Queue.PopAsync(default), new HashSet<string>());
        _world.Time.SetBack(TimeSpan.FromHours(1));
        _world.Time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(1, Queue.Count(QueuePlace.Active));
    }

    [Fact]
    public async Task Only_events_that_may_help_the_rejecting_plugin_move_a_pod()
    {
        await RejectAsync(Make.Pod("p", cpu: "2"), NodeResourcesFit.PluginName);
        Queue.Note(new ClusterChange(ClusterEvent.NodeTaint, Make.Node("a")));
        Queue.Note(new ClusterChange(ClusterEvent.NodeAdd, Make.Node("small", cpu: "1")));
        Queue.Note(new ClusterChange(ClusterEvent.PodAssigned, Pod: Make.Info(Make.Pod("other"))));
        Assert.Equal(1, Queue.Count(QueuePlace.Unschedulable));
        Queue.Note(new ClusterChange(ClusterEvent.NodeAdd, Make.Node("large")));
        Assert.Equal(1, Queue.Count(QueuePlace.Backoff));
    }

    [Theory]
    [InlineData("a", 1)]
    [InlineData("b", 0)]
    [InlineData(null, 0)]
    public async Task Room_that_was_kept_for_a_nominated_pod_is_offered_to_others(string? nextNode, int waiting)
    {
        await RejectAsync(Make.Pod("p", cpu: "2"), NodeResourcesFit.PluginName);
        var nominated = Make.Info(Make.Pod("important", priority: 1));
        Queue.Nominated.Set(nominated, "a");

        Queue.Nominated.Set(nominated, nextNode);

        Assert.Equal(waiting, Queue.Count(QueuePlace.Unschedulable));
    }

    [Fact]
    public void A_nomination_is_kept_until_the_status_names_another()
    {
        var pod = Make.Pod("p");
        Queue.AddOrUpdate(Make.Info(pod));
        Queue.Nominated.Set(Make.Info(pod), "a");
        Assert.Equal("a", AfterUpdate(null));
        Assert.Equal("b", AfterUpdate("b"));
        Assert.Null(AfterUpdate(null));

        string? AfterUpdate(string? node)
        {
            Queue.AddOrUpdate(Make.Info(pod with { Status = new PodStatus { NominatedNodeName = node } }));
            return Queue.Nominated.NodeOf(pod.Uid);
        }
    }

    [Fact]
    public async Task A_taint_lifted_helps_whom_it_kept_out()
    {
        await RejectAsync(Make.Pod("p"), TaintToleration.PluginName);
        Queue.Note(new ClusterChange(ClusterEvent.NodeTaint, Make.Node("a", taints: [new Taint { Key = "k", Effect = "NoSchedule" }])));
        Assert.Equal(1, Queue.Count(QueuePlace.Unschedulable));
        _world.Time.Advance(TimeSpan.FromSeconds(3));
        Queue.Note(new ClusterChange(ClusterEvent.NodeTaint, Make.Node("a")));
        Assert.Equal(1, Queue.Count(QueuePlace.Active));
    }

    [Fact]
    public async Task An_event_that_comes_while_the_pod_is_tried_is_not_lost()
    {
        Queue.AddOrUpdate(Make.Info(Make.Pod("p", cpu: "2")));
        var pod = await Queue.PopAsync(default);
        Queue.Note(new ClusterChange(ClusterEvent.NodeAdd, Make.Node("large")));
        Queue.Reject(pod, new HashSet<string> { NodeResourcesFit.PluginName });
        Assert.Equal(1, Queue.Count(QueuePlace.Backoff));
    }

    [Fact]
    public async Task Without_any_event_a_pod_is_tried_again_after_five_minutes()
    {
        await RejectAsync(Make.Pod("p", cpu: "2"), NodeResourcesFit.PluginName);
        _world.Time.Advance(TimeSpan.FromMinutes(4));
        Assert.Equal(1, Queue.Count(QueuePlace.Unschedulable));
        _world.Time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal(1, Queue.Count(QueuePlace.Active));
    }

    [Fact]
    public async Task A_removed_pod_stays_away_even_when_its_backoff_ends_or_it_is_put_back()
    {
        var pod = Make.Pod("p");
        Queue.AddOrUpdate(Make.Info(pod));
        var popped = await Queue.PopAsync(default);
        Queue.Remove(pod.Uid);
        Queue.Reject(popped, new HashSet<string>());
        _world.Time.Advance(TimeSpan.FromMinutes(10));
        Assert.All(Enum.GetValues<QueuePlace>(), place => Assert.Equal(0, Queue.Count(place)));
    }

    [Fact]
    public async Task Reading_waits_until_a_pod_comes()
    {
        var next = Queue.PopAsync(default);
        Assert.False(next.IsCompleted);
        Queue.AddOrUpdate(Make.Info(Make.Pod("p")));
        Assert.Equal("p", (await next).Pod.Name);
    }

    [Fact]
    public async Task Namespaces_get_equal_shares_of_the_time()
    {
        Add("a", pods: 3);
        Add("b", pods: 3);
        Add("c", pods: 8);
        Assert.Equal("abccccabcccabc", await ScheduleAsync(14));
    }

    [Fact]
    public async Task Namespaces_take_turns_at_the_limit_of_bindings()
    {
        Add("a", pods: 4);
        Add("b", pods: 4);
        for (var i = 0; i < SchedulingQueue.SharedBindings; i++) Queue.BindingStarted(i % 2 == 0 ? "a" : "b");
        var order = new List<string>();
        while (order.Count < 4)
        {
            var next = ScheduleAsync(1);
            Queue.BindingEnded("a");
            order.Add(await next);
            Queue.BindingStarted(order[^1]);
        }
        Assert.Equal("abab", string.Concat(order));
    }

    [Fact]
    public async Task A_long_attempt_is_charged_in_full()
    {
        Add("a", pods: 2);
        Add("c", pods: 4);
        var slow = new SlowAttempts(_world);
        using var stop = new CancellationTokenSource();
        var run = new SchedulingLoop(_world.Parts with { Status = slow }).RunAsync(stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        Assert.Equal("acccca", string.Concat(slow.Namespaces));
    }

    [Fact]
    public async Task A_namespace_gains_nothing_by_adding_its_pods_one_by_one()
    {
        Add("a", pods: 1);
        Add("c", pods: 8);
        Assert.Equal("ac", await ScheduleAsync(2));
        Add("a", pods: 1);
        Assert.Equal("ccca", await ScheduleAsync(4));
    }

    [Fact]
    public async Task Priority_comes_before_the_shares_of_namespaces()
    {
        Add("c", pods: 1);
        Add("a", pods: 3, priority: 1);
        Assert.Equal("aaac", await ScheduleAsync(4));
    }

    private void Add(string ns, int pods, int priority = 0)
    {
        foreach (var pod in Enumerable.Range(0, pods).Select(i => Make.Pod($"p{i}", priority: priority)))
            Queue.AddOrUpdate(Make.Info(pod with { Metadata = pod.Metadata! with { Namespace = ns } }));
        _world.Time.Advance(TimeSpan.FromTicks(1));
    }

    /// <summary>Returns the namespaces of the next pods. A pod of "c" takes 30 ms, and any other 100 ms.</summary>
    private async Task<string> ScheduleAsync(int pods)
    {
        var order = new List<string>();
        while (order.Count < pods)
        {
            var next = await Queue.PopAsync(default);
            order.Add(next.Pod.Namespace);
            _world.Time.Advance(TimeSpan.FromMilliseconds(next.Pod.Namespace == "c" ? 30 : 100));
            Queue.Done(next);
        }
        return string.Concat(order);
    }

    private async Task RejectAsync(Pod pod, string plugin)
    {
        Queue.AddOrUpdate(Make.Info(pod));
        Queue.Reject(await Queue.PopAsync(default), new HashSet<string> { plugin });
    }

    /// <summary>Makes a failed attempt take 10 s in the namespace "a", and 1 s in others.</summary>
    private sealed class SlowAttempts(World world) : IPodStatusWriter
    {
        public List<string> Namespaces { get; } = [];

        public void Unscheduled(PodInfo pod, string reason, string message, string? nominatedNode)
        {
            Namespaces.Add(pod.Namespace);
            world.Time.Advance(TimeSpan.FromSeconds(pod.Namespace == "a" ? 10 : 1));
        }

        public void Expected(PodInfo pod, string node) => world.Expected(pod, node);
    }
}
