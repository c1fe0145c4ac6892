using MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.StatefulSets;

/// <summary>A StatefulSet of three pods that is updated from the revision r1 to r2. Ready pods have been so for five minutes.</summary>
public sealed class StatefulSetStepTests
{
    private static readonly StatefulSetSpec Ordered = new() { Replicas = 3 };
    private static readonly StatefulSetSpec Parallel = Ordered with { PodManagementPolicy = "Parallel" };

    [Fact]
    public void AFailedPodIsDeletedOnce()
    {
        var failed = Member(1, "r2", ready: false, phase: "Failed");
        Assert.Equal("-db-1", Plan(Ordered, Member(0), failed, Member(2)));
        Assert.Equal("", Plan(Ordered, Member(0), failed.Deleting(), Member(2)));
        Assert.Equal("-db-1", Plan(Parallel, Member(0), failed, Member(2, "r2")));
    }

    [Fact]
    public void OnDeleteUpdatesOnlyThePodsThatAreMissing()
    {
        var spec = Ordered with { UpdateStrategy = new() { Type = "OnDelete" } };
        Assert.Equal("", Plan(spec, Member(0), Member(1), Member(2)));
        Assert.Equal("+1:r2", Plan(spec, Member(0), Member(2)));
    }

    [Fact]
    public void ThePartitionIsTheFirstOrdinalThatIsUpdated()
    {
        var spec = Parallel with { UpdateStrategy = new() { RollingUpdate = new() { Partition = 1 } } };
        Assert.Equal("+0:r1 +1:r2", Plan(spec, Member(2, "r2")));
        Assert.Equal("-db-1", Plan(spec, Member(0), Member(1), Member(2, "r2")));
        spec = Parallel with { UpdateStrategy = new() { RollingUpdate = new() { Partition = 1, MaxUnavailable = 3 } } };
        Assert.Equal("-db-2 -db-1", Plan(spec, Member(0), Member(1), Member(2)));
    }

    [Fact]
    public void APercentageOfUnavailablePodsIsRoundedDown() => Assert.Equal("-db-2 -db-1",
        Plan(Parallel with { UpdateStrategy = new() { RollingUpdate = new() { MaxUnavailable = "90%" } } },
            Member(0), Member(1), Member(2)));

    [Fact]
    public void AParallelUpdateWaitsForThePodThatItReplaces()
    {
        Assert.Equal("", Plan(Parallel, Member(0), Member(1), Member(2).Deleting()));
        Assert.Equal("", Plan(Parallel, Member(0), Member(1), Member(2, "r2", ready: false)));
    }

    [Fact]
    public void TheNextPodWaitsForMinReadySeconds() => Assert.Equal("", Plan(Ordered with { MinReadySeconds = 600 }, Member(0)));

    [Fact]
    public void AnUpdateIsNotFinishedWhileAPodIsUnreadyOrSurplus()
    {
        Assert.Equal("r1", Status(Member(0, "r2"), Member(1, "r2"), Member(2, "r2", ready: false)).CurrentRevision);
        Assert.Equal("r1", Status(Member(0, "r2"), Member(1, "r2"), Member(2, "r2"), Member(3, ready: false)).CurrentRevision);
    }

    [Fact]
    public void APodThatIsBeingDeletedCountsForNoRevision()
    {
        var status = Status(Member(0), Member(1).Deleting(), Member(2, "r2", ready: false));
        Assert.Equal((3, 2, 0, 1, 1, 7), (status.Replicas, status.ReadyReplicas, status.AvailableReplicas, status.CurrentReplicas,
            status.UpdatedReplicas, status.CollisionCount));
    }

    [Theory]
    [InlineData(2, "+0:r1")]
    [InlineData(0, "+0:r2")]
    public void WithoutAPartitionALostPodKeepsItsRevisionUntilTheUpdateReachesIt(int currentReplicas, string expected)
    {
        var set = Set(Ordered) with { Status = new() { CurrentReplicas = currentReplicas } };
        Assert.Equal(expected, PlanText.Text(StatefulSetPlan.For(set, [Member(1), Member(2, "r2", ready: false)], "r1", "r2", Now)));
    }

    [Fact]
    public void AParallelUpdateWaitsForAMissingPodButNotForSurplusPods()
    {
        var withoutBudget = StatefulSetPlan.For(Set(Parallel), [Member(1), Member(2)], "r1", "r2", Now, hasBudget: false);
        Assert.Equal("+0:r2 -db-2", PlanText.Text(withoutBudget));
        Assert.Equal("+0:r2", Plan(Parallel, Member(1), Member(2)));
        Assert.Equal("-db-2", Plan(Parallel, Member(0), Member(1), Member(2), Member(3).Deleting()));
        Assert.Equal("+2:r2 -db-3", Plan(Parallel, Member(0), Member(1), Member(3)));
    }

    [Fact]
    public void TheStatusCountsAFailedPod()
    {
        var status = Status(Member(0), Member(1, phase: "Failed"));
        Assert.Equal((2, 1, 2), (status.Replicas, status.ReadyReplicas, status.CurrentReplicas));
    }

    [Fact]
    public void WithOnDeleteTheCurrentRevisionCatchesUp()
    {
        var set = Set(new() { Replicas = 1, UpdateStrategy = new() { Type = "OnDelete" } });
        var status = StatefulSetPlan.Status(set, [Member(0, "r2")], "r1", "r2", Now);
        Assert.Equal(("r2", 1, 1), (status.CurrentRevision, status.CurrentReplicas, status.UpdatedReplicas));
    }

    private static StatefulSet Set(StatefulSetSpec spec) =>
        new() { Metadata = new() { Namespace = "default", Name = "db" }, Spec = spec, Status = new() { CollisionCount = 7 } };

    private static Pod Member(int ordinal, string revision = "r1", bool ready = true, string phase = "Running") =>
        Pod($"db-{ordinal}", ready, phase: phase, labels: new Dictionary<string, string> { [StatefulPods.RevisionLabel] = revision });

    private static StatefulSetStatus Status(params Pod[] pods) =>
        StatefulSetPlan.Status(Set(Ordered with { MinReadySeconds = 600 }), pods, "r1", "r2", Now);

    private static string Plan(StatefulSetSpec spec, params Pod[] pods) =>
        PlanText.Text(StatefulSetPlan.For(Set(spec), pods, "r1", "r2", Now));
}
