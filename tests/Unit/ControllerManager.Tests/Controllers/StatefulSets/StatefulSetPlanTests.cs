using MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Controllers.StatefulSets.PlanText;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.StatefulSets;

public sealed class StatefulSetPlanTests
{
    private static StatefulSet Set(int replicas, string policy = "OrderedReady", int partition = 0) => new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "db", Uid = "sts", Generation = 1 },
        Spec = new StatefulSetSpec
        {
            Replicas = replicas,
            ServiceName = "db",
            PodManagementPolicy = policy,
            Selector = new LabelSelector { MatchLabels = App },
            Template = Template("v1"),
            UpdateStrategy = new StatefulSetUpdateStrategy
            {
                Type = "RollingUpdate",
                RollingUpdate = new RollingUpdateStatefulSetStrategy { Partition = partition },
            },
            VolumeClaimTemplates = [new PersistentVolumeClaim { Metadata = new ObjectMeta { Name = "data" } }],
        },
    };

    private static Pod Member(int ordinal, string revision = "r1", bool ready = true) =>
        Pod($"db-{ordinal}", ready, labels: new Dictionary<string, string> { ["app"] = "web", [StatefulPods.RevisionLabel] = revision });

    [Fact]
    public void OrderedPodsComeOneByOneAndGoInReverse()
    {
        Assert.Equal("+0:r1", Text(StatefulSetPlan.For(Set(3), [], "r1", "r1", Now)));
        Assert.Equal("", Text(StatefulSetPlan.For(Set(3), [Member(0, ready: false)], "r1", "r1", Now)));
        Assert.Equal("+1:r1", Text(StatefulSetPlan.For(Set(3), [Member(0)], "r1", "r1", Now)));
        Assert.Equal("-db-2", Text(StatefulSetPlan.For(Set(1), [Member(0), Member(1), Member(2)], "r1", "r1", Now)));
        Assert.Equal("", Text(StatefulSetPlan.For(Set(1), [Member(0), Member(1), Member(2).Deleting()], "r1", "r1", Now)));
    }

    [Fact]
    public void APodThatDoesNotServeHoldsUpTheScalingUnlessItIsTheFirst()
    {
        Assert.Equal("",
            Text(StatefulSetPlan.For(Set(0), [Member(0, ready: false), Member(1, ready: false), Member(2, ready: false)], "r1", "r1",
                Now)));
        Assert.Equal("-db-2", Text(StatefulSetPlan.For(Set(0), [Member(0), Member(1), Member(2, ready: false)], "r1", "r1", Now)));
        Assert.Equal("-db-2", Text(StatefulSetPlan.For(Set(0), [Member(0, ready: false), Member(1), Member(2)], "r1", "r1", Now)));
    }

    [Fact]
    public void ParallelPodsDoNotWait()
    {
        Assert.Equal("+0:r1 +1:r1 +2:r1", Text(StatefulSetPlan.For(Set(3, "Parallel"), [], "r1", "r1", Now)));
        Assert.Equal("-db-2 -db-1", Text(StatefulSetPlan.For(Set(1, "Parallel"), [Member(0), Member(1), Member(2)], "r1", "r1", Now)));
    }

    [Fact]
    public void HugeSetsGrowInSteps() =>
        Assert.Equal(500, StatefulSetPlan.For(Set(int.MaxValue, "Parallel"), [], "r1", "r1", Now).Replicas.Count);

    [Theory]
    [InlineData(1, int.MaxValue, "")]
    [InlineData(int.MaxValue, 0, "+2:r2")]
    public void OrdinalsDoNotOverflow(int replicas, int partition, string expected)
    {
        var set = Set(replicas, partition: partition);
        set = set with { Spec = set.Spec! with { Ordinals = new() { Start = 1 } } };
        Assert.Equal(expected, Text(StatefulSetPlan.For(set, [Member(1)], "r1", "r2", Now)));
    }

    [Fact]
    public void APodWithALeadingZeroCountsForItsOrdinal()
    {
        var padded = Member(1) with { Metadata = Member(1).Metadata! with { Name = "db-01" } };

        Assert.Equal("", Text(StatefulSetPlan.For(Set(2), [Member(0), padded], "r1", "r1", Now)));
        Assert.Equal("-db-01", Text(StatefulSetPlan.For(Set(1), [Member(0), padded], "r1", "r1", Now)));
        Assert.Equal("db-1", StatefulSetPlan.For(Set(2), [Member(0), padded, Member(1)], "r1", "r1", Now).Replicas[1].Pod?.Name);
        Assert.Equal(3, StatefulSetPlan.Status(Set(2), [Member(0), padded, Member(1)], "r1", "r1", Now).Replicas);
        Assert.Equal("1", StatefulPods.WithIdentity(Set(2), padded).Labels["apps.kubernetes.io/pod-index"]);
    }

    [Fact]
    public void UpdateGoesDownToThePartitionAndStopsAtAPodThatDoesNotServe()
    {
        Assert.Equal("-db-2", Text(StatefulSetPlan.For(Set(3), [Member(0), Member(1), Member(2)], "r1", "r2", Now)));
        Assert.Equal("+2:r2", Text(StatefulSetPlan.For(Set(3), [Member(0), Member(1)], "r1", "r2", Now)));
        Assert.Equal("", Text(StatefulSetPlan.For(Set(3), [Member(0), Member(1), Member(2, "r2", ready: false)], "r1", "r2", Now)));
        Assert.Equal("-db-1", Text(StatefulSetPlan.For(Set(3), [Member(0), Member(1), Member(2, "r2")], "r1", "r2", Now)));
        Assert.Equal("", Text(StatefulSetPlan.For(Set(3, partition: 2), [Member(0), Member(1), Member(2, "r2")], "r1", "r2", Now)));
        Assert.Equal("+0:r1", Text(StatefulSetPlan.For(Set(3, partition: 2), [Member(1), Member(2, "r2")], "r1", "r2", Now)));
    }

    [Fact]
    public void MaxUnavailableUpdatesSeveralPodsAtOnce()
    {
        var set = Set(4, "Parallel");
        set = set with { Spec = set.Spec! with { UpdateStrategy = new() { RollingUpdate = new() { MaxUnavailable = 2 } } } };
        string Plan(params Pod[] pods) => Text(StatefulSetPlan.For(set, pods, "r1", "r2", Now));
        Assert.Equal("-db-3 -db-2", Plan(Member(0), Member(1), Member(2), Member(3)));
        Assert.Equal("", Plan(Member(0), Member(1), Member(2).Deleting(), Member(3, "r2", ready: false)));
        Assert.Equal("-db-1", Plan(Member(0), Member(1), Member(2, "r2", ready: false), Member(3, "r2")));
        Assert.Equal("-db-0 -db-3", Plan(Member(0, ready: false), Member(1), Member(2), Member(3)));
        Assert.Equal("-db-0", Plan(Member(0, ready: false), Member(1), Member(2, "r2", ready: false), Member(3, "r2", ready: false)));
        Assert.Equal("-db-3 -db-2", Plan(Member(0, "r2"), Member(1, "r2"), Member(2, ready: false), Member(3, ready: false)));
    }

    [Fact]
    public void A_parallel_update_without_a_partition_creates_no_pod_that_it_would_delete_again()
    {
        var set = Set(2, "Parallel");
        var spec = set.Spec! with { UpdateStrategy = new() { Type = "RollingUpdate" } };
        set = set with { Spec = spec, Status = new() { CurrentReplicas = 1 } };

        Assert.Equal("+0:r2", Text(StatefulSetPlan.For(set, [Member(1)], "r1", "r2", Now)));
    }

    [Fact]
    public void FinishedUpdateBecomesTheCurrentRevision()
    {
        var half = StatefulSetPlan.Status(Set(2), [Member(0), Member(1, "r2")], "r1", "r2", Now);
        Assert.Equal(("r1", "r2", 1, 1), (half.CurrentRevision, half.UpdateRevision, half.CurrentReplicas, half.UpdatedReplicas));
        var done = StatefulSetPlan.Status(Set(2), [Member(0, "r2"), Member(1, "r2")], "r1", "r2", Now);
        Assert.Equal(("r2", 2, 2), (done.CurrentRevision, done.CurrentReplicas, done.UpdatedReplicas));
    }

    [Fact]
    public void APodHasAGenerateNameAndItsClaimsComeFirst()
    {
        var template = new PodTemplateSpec { Spec = new() { Volumes = [new() { Name = "cache" }, new() { Name = "data" }] } };
        var pod = StatefulPods.Create(Set(3), template, "r1", 2);
        Assert.Equal(("db-", "2"), (pod.Metadata!.GenerateName, pod.Labels["apps.kubernetes.io/pod-index"]));
        Assert.Equal(["data", "cache"], pod.Spec!.Volumes!.Select(v => v.Name));
    }

    [Theory]
    [InlineData("Delete", true)]
    [InlineData("Retain", false)]
    public void TheClaimOfAnEarlierPodIsLeftAloneAndDelaysTheNewOneOnlyIfThePolicyDeletesIt(string whenScaled, bool isStale)
    {
        var policy = new StatefulSetPersistentVolumeClaimRetentionPolicy { WhenScaled = whenScaled, WhenDeleted = "Delete" };
        var set = Set(1) with { Spec = Set(1).Spec! with { PersistentVolumeClaimRetentionPolicy = policy } };
        var earlier = new OwnerReference { ApiVersion = "v1", Kind = "Pod", Name = "db-0", Uid = "earlier" };
        var claim = new PersistentVolumeClaim { Metadata = new() { OwnerReferences = [earlier] } };
        Assert.Equal(isStale, ClaimRetention.IsStale(set, Member(0), claim));
        Assert.Null(ClaimRetention.Correct(set, Member(0), claim));
    }

    [Fact]
    public void PodsAndClaimsCarryTheirNumber()
    {
        var pod = StatefulPods.Create(Set(3), Template("v1"), "r1", 2);
        Assert.Equal(("db-2", "db-2", "db"), (pod.Metadata!.Name, pod.Spec!.Hostname, pod.Spec.Subdomain));
        Assert.Equal("data-db-2", Assert.Single(pod.Spec.Volumes!).PersistentVolumeClaim!.ClaimName);
        Assert.Equal("data-db-2", Assert.Single(StatefulPods.ClaimsFor(Set(3), pod)).Metadata!.Name);
    }
}
