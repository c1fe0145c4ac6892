using MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;
using MiniKube.Machinery.Api.Types.Apps;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Deployments;

public sealed class DeploymentStatusTests
{
    private static readonly DateTimeOffset Earlier = Now.AddHours(-1);

    [Fact]
    public void TheCountsOfAllSetsAreAdded()
    {
        var (old, current) = (Set("old", 5, 4, 3, terminating: 1), Set("new", 3, 2, 1, terminating: 2));
        var status = DeploymentStatusPlan.For(Deployment(8, "v2"), [old, current], current, progress: true, Now);
        Assert.Equal((8, 3, 6, 4, 4, 3), (status.Replicas, status.UpdatedReplicas, status.ReadyReplicas, status.AvailableReplicas,
            status.UnavailableReplicas, status.TerminatingReplicas));
        Assert.Equal("False", DeploymentStatusPlan.Find(status, "Available")!.Status);
    }

    [Theory]
    [InlineData(3, 3, 3, 1, true)]
    [InlineData(4, 3, 3, 1, false)]
    [InlineData(3, 2, 3, 1, false)]
    [InlineData(3, 3, 2, 1, false)]
    [InlineData(3, 3, 3, 0, false)]
    public void ARolloutIsCompleteWhenAllPodsAreUpdatedAndAvailable(int all, int updated, int available, long observed, bool complete) =>
        Assert.Equal(complete, DeploymentStatusPlan.IsComplete(Deployment(3, "v1"),
            new() { Replicas = all, UpdatedReplicas = updated, AvailableReplicas = available, ObservedGeneration = observed }));

    /// <summary>An hour ago there were 3 old and 2 new pods, of which 1 was ready and available.</summary>
    [Theory]
    [InlineData(3, 2, 1, 1, false)]
    [InlineData(3, 1, 0, 0, false)]
    [InlineData(2, 2, 1, 1, true)]
    [InlineData(3, 3, 1, 1, true)]
    [InlineData(3, 2, 2, 1, true)]
    [InlineData(3, 2, 1, 2, true)]
    public void AnyProgressRenewsTheDeadline(int old, int updated, int ready, int available, bool progress)
    {
        var before = new DeploymentStatus { Replicas = 5, UpdatedReplicas = 2, ReadyReplicas = 1, AvailableReplicas = 1 };
        var deployment = Deployment(4, "v2") with { Status = Progressing(before, "ReplicaSetUpdated") };
        var current = Set("new", updated, ready, available);

        var status = DeploymentStatusPlan.For(deployment, [Set("old", old, 0, 0), current], current, progress: true, Now);

        var condition = DeploymentStatusPlan.Find(status, "Progressing")!;
        Assert.Equal(progress ? ("ReplicaSetUpdated", Earlier) : ("ProgressDeadlineExceeded", Now),
            (condition.Reason!, condition.LastTransitionTime!.Value.Value));
        Assert.Equal(progress ? Now.AddSeconds(600) : null, DeploymentStatusPlan.Deadline(deployment, status));
    }

    [Fact]
    public void LosingAPodAfterARolloutStartsNoDeadline()
    {
        var deployment = Deployment(3, "v1") with { Status = Progressing(new(), "NewReplicaSetAvailable") };
        var current = Set("new", 3, 2, 2);
        var status = DeploymentStatusPlan.For(deployment, [current], current, progress: true, Now);
        Assert.Equal("NewReplicaSetAvailable", DeploymentStatusPlan.Find(status, "Progressing")!.Reason);
        Assert.Null(DeploymentStatusPlan.Deadline(deployment, status));
    }

    [Fact]
    public void WithoutADeadlineThereIsNoProgressingCondition()
    {
        var deployment = Deployment(3, "v1") with { Status = Progressing(new(), "ReplicaSetUpdated") };
        var world = new DeploymentWorld(deployment with { Spec = deployment.Spec! with { ProgressDeadlineSeconds = int.MaxValue } });
        Assert.Equal(["Available"], world.Step().Status.Conditions!.Select(c => c.Type));
    }

    [Fact]
    public void ATransitionTimeChangesOnlyWithTheStatus()
    {
        var status = Progressing(new(), "ReplicaSetUpdated");
        Assert.Same(status, DeploymentStatusPlan.Set(status, "Progressing", "True", "ReplicaSetUpdated", "", Now));
        var changed = Assert.Single(DeploymentStatusPlan.Set(status, "Progressing", "True", "NewReplicaSetAvailable", "", Now).Conditions!);
        Assert.Equal((Now, Earlier), (changed.LastUpdateTime!.Value.Value, changed.LastTransitionTime!.Value.Value));
    }

    [Fact]
    public void TheTimeOfAPauseDoesNotCountTowardTheDeadline()
    {
        var world = new DeploymentWorld(Deployment(3, "v1"));
        world.Broken.Add("v1");
        world.Settle();
        world.Deployment = world.Deployment with { Spec = world.Deployment.Spec! with { Paused = true } };
        world.Settle();
        world.Clock = Now.AddHours(1);
        Assert.Null(world.Step().CheckAgainAt);

        world.Deployment = world.Deployment with { Spec = world.Deployment.Spec! with { Paused = false } };

        Assert.Equal(world.Clock.AddSeconds(601), world.Step().CheckAgainAt);
        Assert.Equal("DeploymentResumed", world.Condition("Progressing").Reason);
    }

    [Theory]
    [InlineData(600, "ProgressDeadlineExceeded")]
    [InlineData(0, "DeploymentPaused")]
    public void APauseKeepsATimeoutAndIgnoresProgress(int seconds, string reason)
    {
        var world = new DeploymentWorld(Deployment(3, "v1"));
        world.Broken.Add("v1");
        world.Settle();
        world.Clock = Now.AddSeconds(seconds);
        world.Settle();
        world.Deployment = world.Deployment with { Spec = world.Deployment.Spec! with { Paused = true } };
        world.Broken.Clear();
        world.Step();
        world.Step();
        Assert.Equal(reason, world.Condition("Progressing").Reason);
    }

    [Theory]
    [InlineData("True", "FailedCreate")]
    [InlineData("False", null)]
    public void TheFailureOfASetIsShownWithItsReason(string failing, string? reason)
    {
        var condition = new ReplicaSetCondition { Type = "ReplicaFailure", Status = failing, Reason = "FailedCreate" };
        var set = Set("new", 0, 0, 0) with { Status = new() { Conditions = [condition] } };
        var status = DeploymentStatusPlan.For(Deployment(3, "v1"), [set], set, progress: true, Now);
        Assert.Equal(reason, DeploymentStatusPlan.Find(status, "ReplicaFailure")?.Reason);
    }

    [Fact]
    public void ProgressDoesNotChangeWhenTheDeploymentBecameAvailable()
    {
        var deployment = Deployment(3, "v2") with { Status = Progressing(new(), "ReplicaSetUpdated") };
        var current = Set("new", 1, 1, 1);
        var status = DeploymentStatusPlan.For(deployment, [Set("old", 3, 3, 3), current], current, progress: true, Now);
        Assert.Equal(Now, DeploymentStatusPlan.Find(status, "Available")!.LastTransitionTime!.Value.Value);
    }

    private static DeploymentStatus Progressing(DeploymentStatus status, string reason) =>
        DeploymentStatusPlan.Set(status, "Progressing", "True", reason, "", Earlier);

    private static ReplicaSet Set(string name, int replicas, int ready, int available, int terminating = 0) => new()
    {
        Metadata = new() { Name = name },
        Spec = new() { Replicas = replicas },
        Status = new() { Replicas = replicas, ReadyReplicas = ready, AvailableReplicas = available, TerminatingReplicas = terminating },
    };
}
