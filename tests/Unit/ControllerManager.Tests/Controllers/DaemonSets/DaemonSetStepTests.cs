using MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.DaemonSets;

/// <summary>A DaemonSet on the nodes a, b and c. Its pods have the name of their node, and ready ones have been so for five minutes.
/// </summary>
public sealed class DaemonSetStepTests
{
    private static readonly DaemonSetSpec Spec = new() { Template = Template("v1") };
    private static readonly Node[] Nodes = [new() { Metadata = new() { Name = "a" } }, new() { Metadata = new() { Name = "b" } },
        new() { Metadata = new() { Name = "c" } }];

    [Fact]
    public void TheOldestPodOfANodeStays()
    {
        var second = On("a") with { Metadata = On("a").Metadata! with { Name = "second", CreationTimestamp = Now } };
        Assert.Equal("-second", Plan(Spec, second, On("a"), On("b"), On("c")));
    }

    [Fact]
    public void APodIsReplacedOnlyWhenItHasEnded()
    {
        Assert.Equal("", Plan(Spec, On("a").Deleting(), On("b"), On("c")));
        Assert.Equal("+a", Plan(Spec, On("a", phase: "Failed").Deleting(), On("b"), On("c")));
    }

    [Fact]
    public void AnUnscheduledPodIsDeletedWhenItsNodeIsGone()
    {
        var pod = DaemonPods.Create(Set(Spec), "gone", "new");
        Assert.Equal("-waiting", Plan(Spec, On("a"), On("b"), On("c"), pod with { Metadata = pod.Metadata! with { Name = "waiting" } }));
    }

    [Fact]
    public void AnUpdateWaitsWhileAnotherPodIsMissingOrNotAvailable()
    {
        Assert.Equal("+a", Plan(Spec, On("b", "old"), On("c", "old")));
        Assert.Equal("", Plan(Spec, On("a", "old").Deleting(), On("b", "old"), On("c", "old")));
        Assert.Equal("", Plan(Spec, On("a", ready: false), On("b", "old"), On("c", "old")));
    }

    [Fact]
    public void APercentageOfUnavailablePodsIsRoundedUp() => Assert.Equal("-a -b",
        Plan(Spec with { UpdateStrategy = new() { RollingUpdate = new() { MaxUnavailable = "40%" } } },
            On("a", "old"), On("b", "old"), On("c", "old")));

    [Fact]
    public void OldPodsWithinMinReadySecondsAreReplacedAtOnce() =>
        Assert.Equal("-a -b", Plan(Spec with { MinReadySeconds = 600 }, On("a", "old"), On("b", "old"), On("c")));

    [Theory]
    [InlineData(0, 2)]
    [InlineData(600, 0)]
    public void TheStatusCountsReadyAvailableAndUpdatedPods(int minReady, int available)
    {
        Pod[] pods = [On("a"), On("b"), On("c", "old", ready: false)];
        var status = DaemonSetPlan.Status(Set(Spec with { MinReadySeconds = minReady }), Nodes, pods, "new", Now);
        Assert.Equal((2, available, 2), (status.NumberReady, status.NumberAvailable, status.UpdatedNumberScheduled));
    }

    [Fact]
    public void AScheduledPodStaysInsteadOfAnOlderOneThatWaits()
    {
        var waiting = DaemonPods.Create(Set(Spec), "a", "new");
        waiting = waiting with { Metadata = waiting.Metadata! with { Name = "waiting", CreationTimestamp = Now.AddHours(-1) } };
        Assert.Equal("-waiting", Plan(Spec, waiting, On("a"), On("b"), On("c")));
    }

    [Fact]
    public void TheStatusDescribesTheOldestPodOfANode()
    {
        var second = On("a", ready: false);
        second = second with { Metadata = second.Metadata! with { Name = "second", CreationTimestamp = Now } };
        Assert.Equal(1, DaemonSetPlan.Status(Set(Spec), Nodes, [second, On("a")], "new", Now).NumberReady);
    }

    [Theory]
    [InlineData("RollingUpdate", "old", true, true, 1)]
    [InlineData("RollingUpdate", "old", true, false, 0)]
    [InlineData("RollingUpdate", "old", false, false, 1)]
    [InlineData("RollingUpdate", "new", true, true, 0)]
    [InlineData("OnDelete", "old", true, true, 0)]
    public void AnUpdateRemovesOldPodsFromNodesThatGetNoNewOne(string strategy, string hash, bool ready, bool otherReady, int deleted)
    {
        var tainted = Nodes[1] with { Spec = new() { Taints = [new Taint { Key = "dedicated", Effect = "NoSchedule" }] } };
        var set = Set(Spec with { UpdateStrategy = new() { Type = strategy } });
        var plan = DaemonSetPlan.For(set, [Nodes[0], tainted], [On("a", ready: otherReady), On("b", hash, ready)], "new", Now);
        Assert.Equal(Enumerable.Repeat("b", deleted), plan.Delete.Select(p => p.Name));
    }

    [Fact]
    public void AScheduledPodOfAMissingNodeIsLeftToTheGarbageCollector() =>
        Assert.Equal("", Plan(Spec, On("a"), On("b"), On("c"), On("gone")));

    [Fact]
    public void AnUnavailableOldPodUsesOnlyOnePlaceOfMaxUnavailable() => Assert.Equal("-a -b",
        Plan(Spec with { UpdateStrategy = new() { RollingUpdate = new() { MaxUnavailable = 2 } } },
            On("a", "old", ready: false), On("b", "old"), On("c", "old")));

    [Fact]
    public void APodThatSucceededIsNotReportedAsFailed() => Assert.Equal(
        ("Normal", "SucceededDaemonPod", "Found succeeded daemon pod default/a on node a, will try to delete it"),
        Assert.Single(DaemonSetPlan.For(Set(Spec), Nodes, [On("a", phase: "Succeeded")], "new", Now).Events));

    [Fact]
    public void TheStatusCountsATerminatingPodUntilItHasEnded()
    {
        var status = DaemonSetPlan.Status(Set(Spec), Nodes, [On("a").Deleting(), On("b", phase: "Failed").Deleting()], "new", Now);
        Assert.Equal((1, 1, 1), (status.CurrentNumberScheduled, status.NumberReady, status.UpdatedNumberScheduled));
    }

    [Fact]
    public void OnlyTheFailedPodOfANodeInBackoffWaits()
    {
        var delays = new Dictionary<string, TimeSpan> { ["a"] = TimeSpan.FromSeconds(32), ["b"] = TimeSpan.FromSeconds(4) };
        Pod[] pods = [On("a", phase: "Failed"), On("b", phase: "Succeeded"), On("c", phase: "Failed")];
        var plan = DaemonSetPlan.For(Set(Spec), Nodes, pods, "new", Now, delays);
        Assert.Equal(["b", "c"], plan.Delete.Select(p => p.Name));
        Assert.Equal(("c", delays["a"]), (Assert.Single(plan.FailedOn), plan.RetryAfter));
    }

    [Fact]
    public void WithASurgeAPodIsReplacedWhileItTerminates() => Assert.Equal("+a", Plan(
        Spec with { UpdateStrategy = new() { RollingUpdate = new() { MaxSurge = 1 } } }, On("a").Deleting(), On("b"), On("c")));

    [Fact]
    public void AnUnavailablePodOnADeletedNodeHoldsUpTheUpdate() =>
        Assert.Equal("", Plan(Spec, On("a", "old"), On("b"), On("c"), On("gone", ready: false)));

    [Fact]
    public void APodWithTheGenerationOfTheTemplateIsUpdated()
    {
        var set = Set(Spec);
        var annotations = new Dictionary<string, string> { ["deprecated.daemonset.template.generation"] = "3" };
        set = set with { Metadata = set.Metadata! with { Annotations = annotations } };
        var pod = DaemonPods.Create(set, "a", "other");
        Assert.Equal("3", pod.Labels["pod-template-generation"]);
        Assert.True(DaemonPods.IsUpdated(set, pod, "new"));
        Assert.False(DaemonPods.IsUpdated(set, On("a", "old"), "new"));
    }

    [Fact]
    public void TheNameOfTheNodeReplacesTheRequiredAffinity()
    {
        var term = new NodeSelectorTerm { MatchExpressions = [new() { Key = "disk", Operator = "Exists" }] };
        var own = new NodeAffinity { RequiredDuringSchedulingIgnoredDuringExecution = new() { NodeSelectorTerms = [term, term] } };
        var template = new PodTemplateSpec { Spec = new() { Affinity = new() { NodeAffinity = own } } };
        var affinity = DaemonPods.Create(Set(new() { Template = template }), "a", "new").Spec!.Affinity!.NodeAffinity!;
        Assert.Null(Assert.Single(affinity.RequiredDuringSchedulingIgnoredDuringExecution!.NodeSelectorTerms).MatchExpressions);
    }

    [Fact]
    public void AtMost250PodsAreCreatedAtOnce()
    {
        Node[] nodes = [.. Enumerable.Range(0, 300).Select(i => new Node { Metadata = new() { Name = $"n{i}" } })];
        Assert.Equal(250, DaemonSetPlan.For(Set(Spec), nodes, [], "new", Now).Create.Count);
    }

    private static DaemonSet Set(DaemonSetSpec spec) =>
        new() { Metadata = new() { Namespace = "default", Name = "agent", Uid = "ds" }, Spec = spec };

    private static Pod On(string node, string hash = "new", bool ready = true, string phase = "Running") =>
        Pod(node, ready, node, phase, new Dictionary<string, string> { [DaemonPods.HashLabel] = hash });

    private static string Plan(DaemonSetSpec spec, params Pod[] pods)
    {
        var plan = DaemonSetPlan.For(Set(spec), Nodes, pods, "new", Now);
        return string.Join(' ', plan.Create.Select(p => "+" + DaemonPods.NodeOf(p)).Concat(plan.Delete.Select(p => "-" + p.Name)));
    }
}
