using MiniKube.Cli.Mk.Traces;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Mk.Tests.Traces;

public sealed class ChangeTests
{
    private const string Set = "ReplicaSet default/web", PodA = "Pod default/a", PodB = "Pod default/b";
    private static readonly PendingWork OnNode = new("the kubelet", "kubelet-node-1");

    private readonly List<(string Process, StepRecord Record)> _steps = [];
    private TimeSpan _waited;

    private DateTimeOffset Now => DateTimeOffset.UnixEpoch.AddMilliseconds(10 * _steps.Count) + _waited;

    [Fact]
    public void A_watch_event_follows_from_the_write_of_its_version_and_from_no_other()
    {
        var first = Write(null, "create", PodA);
        Write(null, "patch", PodA);
        Act(See(first), "start");

        Assert.Equal(["patch", "storage"], Names(View(PodA)));
        Assert.Equal(["create", "storage", "watch", "start"], Names(View(PodA, back: 1)));
        Assert.Equal(1, View(PodA).Earlier);
    }

    [Fact]
    public void The_trace_of_a_pod_has_its_origin_but_not_its_siblings_or_what_its_owner_does_next()
    {
        var reconcile = See(Write(null, "create", Set));
        var bound = Write(See(Write(reconcile, "create", PodA)), "binding", PodA);
        Write(reconcile, "create", PodB);
        Act(See(Write(See(bound), "status", Set)), "next");

        var view = View(PodA);

        Assert.Equal(["create", "storage", "watch", "create", "watch", "binding"], Names(view));
        Assert.Equal((0, "done"), (view.Earlier, view.State));
    }

    [Fact]
    public void The_trace_of_a_pod_has_the_creation_and_the_allocation_of_its_claim()
    {
        const string Claim = "ResourceClaim default/a-gpu";
        var created = Write(null, "create", PodA);
        Write(See(created), "create", Claim);
        Write(See(created), "status", Claim);

        Assert.Equal(["create", "status"], View(PodA).Steps.Where(step => step.Subject == Claim).Select(step => step.Name));
    }

    [Fact]
    public void Of_several_pods_the_stuck_one_is_followed_and_its_attempts_are_counted()
    {
        var reconcile = See(Write(null, "create", Set));
        Act(Act(See(Write(reconcile, "create", PodA)), "pull"), "start");
        var seen = See(Write(reconcile, "create", PodB, OnNode));
        for (var i = 0; i < 3; i++) Act(seen, "pull", "not found");

        var view = View(Set);

        Assert.Equal(("Stuck at \"pull\" in kubelet-node-1. Pod default/b waits for the kubelet.", "not found"),
            (view.Summary, view.Reason));
        Assert.Equal((1, 3), (view.OtherPods, view.Steps[^1].Times));
        Assert.DoesNotContain(view.Steps, step => step.Subject == PodA);
        Assert.Equal("running", View(Set, seconds: 1).State);
    }

    [Fact]
    public void A_crash_loop_stays_stuck_although_the_pod_was_just_ready()
    {
        var seen = See(Write(null, "create", PodA, OnNode));
        for (var restarts = 0; restarts < 300; restarts++)
        {
            Write(seen, "status", PodA);
            Write(seen, "status", PodA, OnNode);
            Act(seen, "sync", "back-off");
        }

        Assert.Equal("stuck", View(PodA, seconds: 0).State);
    }

    [Fact]
    public void A_failed_probe_counts_from_its_own_time_and_for_its_own_container()
    {
        var seen = See(Write(null, "create", PodA, OnNode));
        _waited = TimeSpan.FromMinutes(1);
        Add("kubelet-node-1", seen, "probe", StepKind.Action, r => r with { Container = "main", Problem = "refused" });
        Add("kubelet-node-1", seen, "probe", StepKind.Action, r => r with { Container = "sidecar" });

        Assert.Equal(("running", "stuck"), (View(PodA, seconds: 1).State, View(PodA).State));
    }

    [Fact]
    public void A_later_restart_does_not_lengthen_a_change_but_a_failed_pod_fails_it()
    {
        var seen = See(Write(null, "create", PodA));
        _waited = TimeSpan.FromHours(3);
        Act(seen, "start");
        Assert.Equal("Done after 21ms.", View(PodA).Summary);

        Add("apiserver-1", seen, "storage", StepKind.Part, r => r with { Wrote = "9", Problem = "The pod is Failed." });
        Assert.Equal("failed", View(PodA).State);
    }

    [Fact]
    public void A_claim_that_a_provisioner_has_bound_stays_done_when_it_is_pending_again()
    {
        const string Claim = "PersistentVolumeClaim default/data";
        Write(See(Write(null, "create", Set)), "create", Claim, new("a volume"));
        Write(null, "status", Claim);
        Write(null, "delete", Claim, new("its finalizers"));

        Assert.StartsWith("Done after", View(Set).Summary, StringComparison.Ordinal);
        Assert.Equal("stuck", View(Claim).State);
    }

    [Fact]
    public void A_problem_that_was_overcome_is_no_reason()
    {
        var seen = See(Write(null, "create", PodA, OnNode));
        Act(seen, "pull", "timeout");
        Act(seen, "pull");

        Assert.Equal(("running", null), (View(PodA).State, View(PodA).Reason));
    }

    [Fact]
    public void A_write_that_nobody_takes_up_names_who_should_until_a_later_change_settles_it()
    {
        Write(null, "create", PodA, OnNode);
        Assert.Equal("stuck", View(PodA).State);
        Assert.Equal("Stuck. Pod default/a waits for the kubelet.", View(PodA).Summary);
        Assert.Equal("frozen", View(PodA, down: "frozen").Reason);

        Write(null, "delete", PodA);
        Assert.Equal("Taken over by a later change. Until then, Pod default/a waited for the kubelet.", View(PodA, back: 1).Summary);
    }

    [Fact]
    public void A_refusal_names_its_step_and_cannot_forge_lines_in_a_terminal()
    {
        const string Refusal = "denied\n\e[2JDone";
        var request = Add("apiserver-1", null, "create", StepKind.Request, r => r with { Subject = PodA, Problem = Refusal });
        Add("apiserver-1", request, "validating admission", StepKind.Part, r => r with { Problem = Refusal });

        Assert.EndsWith("Refused at \"validating admission\" in apiserver-1.\nWhy: denied\\n^[[2JDone\n", TraceText.Of(View(PodA)),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_gap_during_the_change_is_reported()
    {
        Add("apiserver-1", null, "gap", StepKind.Gap, r => r);
        Write(null, "create", PodA);
        Add("apiserver-2", null, "gap", StepKind.Gap, r => r);

        Assert.Equal(["apiserver-2"], View(PodA).Incomplete);
    }

    [Fact]
    public async Task A_change_is_exported_as_one_trace_with_a_service_for_each_process()
    {
        Act(See(Write(null, "create", PodA)), "start");
        await using var collector = await OtlpCollector.StartAsync();

        var id = TraceUpload.Send(new Change(new StepGraph(_steps).Steps[0]), new Uri($"http://{collector.Endpoint}"), TimeProvider.System);

        CollectedSpan[] spans = [.. collector.Spans];
        Assert.Equal([("create", id), ("storage", id), ("watch", id), ("start", id)], spans.Select(span => (span.Name, span.Trace)));
        Assert.Equal(["", .. spans[..^1].Select(span => span.Id)], spans.Select(span => span.Parent));
        Assert.Contains("kubelet-node-1", spans[^1].Text, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Names(TraceView view) => view.Steps.Select(step => step.Name);

    private TraceView View(string subject, int back = 0, int seconds = 60, string? down = null)
    {
        var graph = new StepGraph(Enumerable.Reverse(_steps));
        var change = new Change(graph.ChangesOf(subject)[back]);
        return TraceView.Of(change, ChangeOutcome.Of(change, graph, _ => down, Now.AddSeconds(seconds)), graph, showsAll: false);
    }

    private StepRecord Write(StepRecord? cause, string verb, string subject, PendingWork? pending = null) =>
        Add("apiserver-1", Add("apiserver-1", cause, verb, StepKind.Request, r => r with { Subject = subject }), "storage", StepKind.Part,
            r => r with { Wrote = r.Id, Pending = pending });

    private StepRecord See(StepRecord write) =>
        Add("kubelet-node-1", null, "watch", StepKind.Relay, r => r with { Subject = write.Subject, Saw = write.Wrote });

    private StepRecord Act(StepRecord cause, string name, string? problem = null) =>
        Add("kubelet-node-1", cause, name, StepKind.Action, r => r with { Problem = problem });

    private StepRecord Add(string process, StepRecord? cause, string name, StepKind kind, Func<StepRecord, StepRecord> complete)
    {
        _steps.Add((process, complete(new StepRecord(name, kind, name, "", Now)
        {
            Id = $"{_steps.Count}",
            Causes = cause is null ? [] : [cause.Id],
            Subject = cause?.Subject,
            Duration = TimeSpan.FromMilliseconds(1),
        })));
        return _steps[^1].Record;
    }
}
